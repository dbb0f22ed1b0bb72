-- Whether a subscription's fee is paid. as_of is the region time of that knowledge, and check_at is when to ask
-- the region again. offering is that of the last fee paid in advance.
CREATE TABLE IF NOT EXISTS subscription_status (
    subscription TEXT NOT NULL PRIMARY KEY,
    region       TEXT NOT NULL,
    unpaid       BOOL NOT NULL DEFAULT FALSE,
    unpaid_since TIMESTAMPTZ,
    paid_until   TIMESTAMPTZ,
    offering     TEXT NOT NULL DEFAULT '',
    as_of        TIMESTAMPTZ,
    check_at     TIMESTAMPTZ,
    version      INT8 NOT NULL DEFAULT 0
)
