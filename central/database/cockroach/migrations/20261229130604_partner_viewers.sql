-- The wanted and the confirmed state of each subscription on each platform. next_at is set while it is to be sent.
CREATE TABLE IF NOT EXISTS partner_viewers (
    platform     TEXT NOT NULL,
    subscription TEXT NOT NULL,
    account      TEXT NOT NULL,
    wanted       JSONB NOT NULL,
    changed_at   TIMESTAMPTZ NOT NULL,
    confirmed    JSONB,
    confirmed_at TIMESTAMPTZ,
    next_at      TIMESTAMPTZ,
    leased_until TIMESTAMPTZ,
    attempts     INT8 NOT NULL,
    in_doubt     BOOL NOT NULL,
    error        TEXT NOT NULL,
    PRIMARY KEY (platform, subscription)
)
