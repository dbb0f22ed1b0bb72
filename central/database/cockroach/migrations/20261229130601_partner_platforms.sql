-- Partners' platforms, such as a TV service, with the result of the last request to each.
CREATE TABLE IF NOT EXISTS partner_platforms (
    id            TEXT NOT NULL PRIMARY KEY,
    name          TEXT NOT NULL,
    driver        TEXT NOT NULL,
    url           TEXT NOT NULL,
    streams       TEXT[] NOT NULL,
    paused        BOOL NOT NULL,
    sealed        BYTEA,
    rests_until   TIMESTAMPTZ,
    responded_at  TIMESTAMPTZ,
    failed_at     TIMESTAMPTZ,
    error         TEXT NOT NULL DEFAULT '',
    compared_at   TIMESTAMPTZ,
    compare_error TEXT NOT NULL DEFAULT ''
)
