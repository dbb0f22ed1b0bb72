-- The closed periods of burstable lines. body is the result with its chart, as JSON. charge is the id of the adjustment,
-- or empty if nothing was due.
CREATE TABLE IF NOT EXISTS burst_periods (
    subscription TEXT NOT NULL,
    starts_at    TIMESTAMPTZ NOT NULL,
    ends_at      TIMESTAMPTZ NOT NULL,
    account      TEXT NOT NULL,
    last_day     DATE NOT NULL,
    closed_at    TIMESTAMPTZ NOT NULL,
    charge       TEXT NOT NULL,
    body         TEXT NOT NULL,
    PRIMARY KEY (subscription, starts_at)
)
