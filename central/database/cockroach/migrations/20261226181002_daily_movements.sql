-- Money that a region added to a balance (positive) or took from it (negative) and that is not a charge, in
-- micro-units. kind is bonus, transfer_out, expiry or region_cash. day is in UTC.
CREATE TABLE IF NOT EXISTS daily_movements (
    account  TEXT NOT NULL,
    day      DATE NOT NULL,
    kind     TEXT NOT NULL,
    currency TEXT NOT NULL,
    amount   INT8 NOT NULL,
    PRIMARY KEY (account, day, kind, currency)
)
