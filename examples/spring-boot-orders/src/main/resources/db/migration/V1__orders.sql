CREATE TABLE purchase (
    id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    item     text NOT NULL,
    quantity int  NOT NULL CHECK (quantity > 0)
);

-- order_id is deliberately not unique: the inbox alone prevents a second shipment.
CREATE TABLE shipment (
    id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    order_id bigint NOT NULL,
    item     text   NOT NULL,
    quantity int    NOT NULL
);
