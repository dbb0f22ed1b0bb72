-- When a session had an address or a prefix. network is in CIDR notation: 192.0.2.7/32, 2001:db8::/56.
CREATE TABLE IF NOT EXISTS session_addresses (
    network      TEXT NOT NULL,
    started_at   TIMESTAMPTZ NOT NULL,
    subscription TEXT NOT NULL,
    region       TEXT NOT NULL,
    nas          TEXT NOT NULL,
    session_id   TEXT NOT NULL,
    first_seen   TIMESTAMPTZ NOT NULL,
    last_seen    TIMESTAMPTZ NOT NULL,
    PRIMARY KEY (network, started_at, subscription, region, nas, session_id)
)
