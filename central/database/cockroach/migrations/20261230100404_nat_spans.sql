-- When a collector listened for an exporter's port blocks, and whether it lost none: one row for each ledger entry.
CREATE TABLE IF NOT EXISTS nat_spans (
    region   TEXT NOT NULL,
    nas      TEXT NOT NULL,
    epoch    INT8 NOT NULL,
    seq      INT8 NOT NULL,
    from_at  TIMESTAMPTZ NOT NULL,
    to_at    TIMESTAMPTZ NOT NULL,
    unbroken BOOL NOT NULL,
    PRIMARY KEY (region, nas, epoch, seq)
)
