-- The last change of each thing that gives access. Every server copies the rows to a file that outlives a restore.
CREATE TABLE IF NOT EXISTS revocations (
    subject TEXT NOT NULL,
    kind    TEXT NOT NULL,
    at_us   INT8 NOT NULL,
    state   BYTEA,
    PRIMARY KEY (subject, kind)
)
