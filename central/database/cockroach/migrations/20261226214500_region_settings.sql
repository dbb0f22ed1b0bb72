CREATE TABLE IF NOT EXISTS region_settings (
    kind    TEXT NOT NULL,
    key     TEXT NOT NULL,
    region  TEXT NOT NULL, -- '' for all regions
    value   TEXT NOT NULL, -- JSON; '' once deleted, so that the version goes on
    version INT8 NOT NULL,
    PRIMARY KEY (kind, key, region)
)
