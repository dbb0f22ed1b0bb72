-- How far an account is billed. baseline is the total of its last invoice that ended a cycle, which covered
-- baseline_days. held is the id of a draft that waits for a person; it would bill up to held_until.
CREATE TABLE IF NOT EXISTS billing_accounts (
    account       TEXT NOT NULL PRIMARY KEY,
    billed_until  TIMESTAMPTZ NOT NULL,
    baseline      INT8 NOT NULL,
    baseline_days INT8 NOT NULL,
    held          TEXT NOT NULL,
    held_until    TIMESTAMPTZ
)
