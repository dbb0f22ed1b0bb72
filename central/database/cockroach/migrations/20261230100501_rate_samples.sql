-- The bytes of a burstable line in the five minutes from at. offering and version are those of the first entry.
CREATE TABLE IF NOT EXISTS rate_samples (
    subscription TEXT NOT NULL,
    at           TIMESTAMPTZ NOT NULL,
    down         INT8 NOT NULL,
    up           INT8 NOT NULL,
    offering     TEXT NOT NULL,
    version      INT8 NOT NULL,
    PRIMARY KEY (subscription, at)
)
