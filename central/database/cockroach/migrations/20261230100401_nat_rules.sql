-- Fixed NAT rules (RFC 7422). private and public are an address, a network or a range.
CREATE TABLE IF NOT EXISTS nat_rules (
    region     TEXT NOT NULL,
    name       TEXT NOT NULL,
    nas        TEXT NOT NULL,
    private    TEXT NOT NULL,
    public     TEXT NOT NULL,
    first_port INT8 NOT NULL,
    ports      INT8 NOT NULL,
    shared_by  INT8 NOT NULL,
    from_at    TIMESTAMPTZ NOT NULL,
    until_at   TIMESTAMPTZ,
    PRIMARY KEY (region, name)
)
