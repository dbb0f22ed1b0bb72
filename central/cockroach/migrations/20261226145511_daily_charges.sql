-- What an account was charged, in micro-units; a refund is negative. day is in the time zone of the offering.
-- The projection adds only to rows whose invoice is empty, so setting invoice closes a row.
CREATE TABLE IF NOT EXISTS daily_charges (
    account      TEXT NOT NULL,
    day          DATE NOT NULL,
    subscription TEXT NOT NULL,
    kind         TEXT NOT NULL,
    offering     TEXT NOT NULL,
    component    TEXT NOT NULL,
    currency     TEXT NOT NULL,
    invoice      TEXT NOT NULL,
    amount       INT8 NOT NULL,
    PRIMARY KEY (account, day, subscription, kind, offering, component, currency, invoice)
)
