-- A billing run. With cycles, each account is billed up to the end of its last cycle before until.
-- incomplete lists regions whose usage may be missing, as JSON. stopped says why the run ended early.
CREATE TABLE IF NOT EXISTS billing_runs (
    id         TEXT NOT NULL PRIMARY KEY,
    until      TIMESTAMPTZ NOT NULL,
    cycles     BOOL NOT NULL,
    preview    BOOL NOT NULL,
    scheduled  BOOL NOT NULL,
    created_at TIMESTAMPTZ NOT NULL,
    created_by TEXT NOT NULL,
    accounts   INT8 NOT NULL DEFAULT 0,
    incomplete TEXT NOT NULL DEFAULT 'null',
    stopped    TEXT NOT NULL DEFAULT ''
)
