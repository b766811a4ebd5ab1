ALTER TABLE purchase ADD COLUMN status text NOT NULL DEFAULT 'PLACED';

CREATE TABLE stock (
    item      text PRIMARY KEY,
    available int  NOT NULL CHECK (available >= 0)
);
INSERT INTO stock VALUES ('book', 10), ('pen', 10);

-- order_id is deliberately not unique: the inbox alone prevents a second reservation.
CREATE TABLE reservation (
    order_id bigint NOT NULL,
    item     text   NOT NULL REFERENCES stock,
    quantity int    NOT NULL
);
CREATE INDEX ON reservation (order_id);

DROP TABLE shipment;
