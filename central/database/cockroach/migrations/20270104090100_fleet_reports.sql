-- The last report of each region and of each server of the centre, so that it is known while they are away.
CREATE TABLE IF NOT EXISTS fleet_reports (
    name   TEXT NOT NULL,
    kind   TEXT NOT NULL,
    at     TIMESTAMPTZ NOT NULL,
    report JSONB NOT NULL,
    PRIMARY KEY (name, kind)
)
