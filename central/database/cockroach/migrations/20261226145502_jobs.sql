-- run_at is when a queued job may start, or when the lease of a running job ends.
-- period_end is the end of a scheduled job's period: the row must outlive it, or the schedule would fire again.
CREATE TABLE IF NOT EXISTS jobs (
    id          TEXT NOT NULL PRIMARY KEY,
    kind        TEXT NOT NULL,
    args        TEXT NOT NULL,
    state       TEXT NOT NULL,
    run_at      TIMESTAMPTZ NOT NULL,
    attempt     INT8 NOT NULL DEFAULT 0,
    failures    INT8 NOT NULL DEFAULT 0,
    checkpoint  TEXT NOT NULL DEFAULT '',
    done        INT8 NOT NULL DEFAULT 0,
    total       INT8 NOT NULL DEFAULT 0,
    error       TEXT NOT NULL DEFAULT '',
    created_by  TEXT NOT NULL,
    created_at  TIMESTAMPTZ NOT NULL,
    started_at  TIMESTAMPTZ,
    finished_at TIMESTAMPTZ,
    period_end  TIMESTAMPTZ
)
