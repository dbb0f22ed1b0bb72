-- The subscriptions that have samples. next_at is when one needs attention: the end of its open period or, if it is
-- idle because it has none, the time at which its samples expire.
CREATE TABLE IF NOT EXISTS burst_lines (
    subscription TEXT NOT NULL PRIMARY KEY,
    account      TEXT NOT NULL,
    next_at      TIMESTAMPTZ NOT NULL,
    idle         BOOL NOT NULL
)
