-- At most one row. A rebuild raises generation. clearing is true until the old rows are deleted, and rebuilding until
-- the ledgers are projected again. The charges of accounts up to cleared_account are already reset.
CREATE TABLE IF NOT EXISTS projection_state (
    id              INT8 NOT NULL PRIMARY KEY,
    generation      INT8 NOT NULL,
    clearing        BOOL NOT NULL,
    rebuilding      BOOL NOT NULL DEFAULT FALSE,
    cleared_account TEXT NOT NULL DEFAULT ''
)
