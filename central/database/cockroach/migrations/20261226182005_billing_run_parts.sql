-- A run's accounts in (after_account, last_account]; an empty last_account has no limit. after_account moves as job
-- bills them. tally counts the outcomes, as JSON.
CREATE TABLE IF NOT EXISTS billing_run_parts (
    run           TEXT NOT NULL,
    part          INT8 NOT NULL,
    after_account TEXT NOT NULL,
    last_account  TEXT NOT NULL,
    job           TEXT NOT NULL,
    tally         TEXT NOT NULL,
    finished_at   TIMESTAMPTZ,
    PRIMARY KEY (run, part)
)
