-- What NAT devices reported about port blocks. op is a journal.BlockOp. epoch, seq and place are its place in the ledger.
CREATE TABLE IF NOT EXISTS nat_events (
    public     TEXT NOT NULL,
    at         TIMESTAMPTZ NOT NULL,
    region     TEXT NOT NULL,
    nas        TEXT NOT NULL,
    first_port INT8 NOT NULL,
    private    TEXT NOT NULL,
    session_id TEXT NOT NULL,
    op         INT8 NOT NULL,
    last_port  INT8 NOT NULL,
    epoch      INT8 NOT NULL,
    seq        INT8 NOT NULL,
    place      INT8 NOT NULL,
    timely     BOOL NOT NULL,
    PRIMARY KEY (public, at, region, nas, first_port, private, session_id, op)
)
