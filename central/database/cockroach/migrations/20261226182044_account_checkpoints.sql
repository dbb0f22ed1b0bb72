-- The sums of an account's entries before at_us, the start of a month in UTC, as far as checkpoint_cursors stand.
-- The first element of totals is the debt; the others are by kind of entry. A month without entries has no row.
CREATE TABLE IF NOT EXISTS account_checkpoints (
    account TEXT NOT NULL,
    unit    TEXT NOT NULL,
    at_us   INT8 NOT NULL,
    totals  INT8[] NOT NULL,
    PRIMARY KEY (account, unit, at_us)
)
