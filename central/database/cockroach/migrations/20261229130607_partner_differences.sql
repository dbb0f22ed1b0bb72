-- What recent comparisons with the platforms' own lists have found.
CREATE TABLE IF NOT EXISTS partner_differences (
    platform     TEXT NOT NULL,
    subscription TEXT NOT NULL,
    kind         TEXT NOT NULL,
    found_at     TIMESTAMPTZ NOT NULL,
    PRIMARY KEY (platform, subscription)
)
