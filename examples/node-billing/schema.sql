CREATE SCHEMA billing;
CREATE TABLE billing.orders (number text PRIMARY KEY, total numeric NOT NULL);
-- No unique key: only the inbox prevents a second invoice.
CREATE TABLE billing.invoices (order_number text NOT NULL, total numeric NOT NULL);
