-- What a preview found for each account that would get an invoice, be held or fail. Only the latest previews are kept.
CREATE TABLE IF NOT EXISTS billing_preview_accounts (
    run         TEXT NOT NULL,
    account     TEXT NOT NULL,
    state       TEXT NOT NULL,
    period_from TEXT NOT NULL,
    period_to   TEXT NOT NULL,
    tax         INT8 NOT NULL,
    total       INT8 NOT NULL,
    previous    INT8 NOT NULL,
    PRIMARY KEY (run, account)
)
