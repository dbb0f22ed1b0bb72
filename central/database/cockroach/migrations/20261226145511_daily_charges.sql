-- What an account was charged, in micro-units; a refund is negative. day is in the time zone of the offering.
-- The projection adds only to rows whose invoice is empty, so setting invoice closes a row.
-- amount is after discount. first_at and last_at are when the row's first and last usage record began or fee fell due.
-- timeline lists the charges of an open row by time, so that an invoice can end within the day.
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
    discount     INT8 NOT NULL DEFAULT 0,
    quantity     INT8 NOT NULL DEFAULT 0,
    unit         TEXT NOT NULL DEFAULT '',
    tax_code     TEXT NOT NULL DEFAULT '',
    first_at     TIMESTAMPTZ NOT NULL,
    last_at      TIMESTAMPTZ NOT NULL,
    period_start TIMESTAMPTZ NOT NULL,
    period_end   TIMESTAMPTZ NOT NULL,
    timeline     BYTEA NOT NULL DEFAULT '',
    PRIMARY KEY (account, day, subscription, kind, offering, component, currency, invoice)
)
