-- The last heartbeat of each region at any server. Heartbeats are otherwise known only to the server that holds the link.
CREATE TABLE IF NOT EXISTS region_contacts (
    region   TEXT PRIMARY KEY,
    heard_at TIMESTAMPTZ NOT NULL,
    node     TEXT NOT NULL,
    backlog  INT8 NOT NULL
)
