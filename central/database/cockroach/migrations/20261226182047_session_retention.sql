-- At most one row. Session records that were last seen before kept_since may be deleted.
CREATE TABLE IF NOT EXISTS session_retention (
    id         INT8 NOT NULL PRIMARY KEY,
    kept_since TIMESTAMPTZ NOT NULL
)
