-- The times in which the centre heard nothing from a region. summary is what the region's ledger says of that time,
-- and is updated until finished is true.
CREATE TABLE IF NOT EXISTS offline_periods (
    region   TEXT NOT NULL,
    lost_at  TIMESTAMPTZ NOT NULL,
    back_at  TIMESTAMPTZ NOT NULL,
    epoch    INT8 NOT NULL,
    summary  JSONB NOT NULL,
    finished BOOL NOT NULL,
    PRIMARY KEY (region, lost_at)
)
