-- One row for each archive file, which holds the entries first_seq to last_seq of an epoch. first_us and last_us bound
-- the entries that were moved. While restored is true they are in ledger_entries again, at least until kept_until.
CREATE TABLE IF NOT EXISTS archive_files (
    region      TEXT NOT NULL,
    epoch       INT8 NOT NULL,
    last_seq    INT8 NOT NULL,
    first_seq   INT8 NOT NULL,
    day         DATE NOT NULL,
    first_us    INT8 NOT NULL,
    last_us     INT8 NOT NULL,
    moved       INT8 NOT NULL,
    size        INT8 NOT NULL,
    digest      BYTEA NOT NULL,
    last_hash   BYTEA NOT NULL,
    dir         TEXT NOT NULL,
    restored    BOOL NOT NULL,
    kept_until  TIMESTAMPTZ NOT NULL,
    PRIMARY KEY (region, epoch, last_seq)
)
