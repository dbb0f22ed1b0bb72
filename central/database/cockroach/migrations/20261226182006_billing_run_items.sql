-- The accounts of a run that need a person: an invoice that is held, or a problem that prevented one.
CREATE TABLE IF NOT EXISTS billing_run_items (
    run      TEXT NOT NULL,
    account  TEXT NOT NULL,
    invoice  TEXT NOT NULL,
    total    INT8 NOT NULL,
    previous INT8 NOT NULL,
    problem  TEXT NOT NULL,
    PRIMARY KEY (run, account)
)
