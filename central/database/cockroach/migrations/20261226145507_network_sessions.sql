-- One row for each session. Counters are the NAS's: bytes_in come from the subscriber.
-- subscription is empty for an unknown login. ipv6_prefixes are separated by spaces. mac is aa:bb:cc:dd:ee:ff or empty.
CREATE TABLE IF NOT EXISTS network_sessions (
    subscription    TEXT NOT NULL,
    started_at      TIMESTAMPTZ NOT NULL,
    region          TEXT NOT NULL,
    nas             TEXT NOT NULL,
    session_id      TEXT NOT NULL,
    account         TEXT NOT NULL,
    service         TEXT NOT NULL,
    last_seen       TIMESTAMPTZ NOT NULL,
    seconds         INT8 NOT NULL,
    bytes_in        INT8 NOT NULL,
    bytes_out       INT8 NOT NULL,
    cause           INT8 NOT NULL,
    ipv4            TEXT NOT NULL,
    ipv6            TEXT NOT NULL,
    ipv6_prefixes   TEXT NOT NULL,
    mac             TEXT NOT NULL,
    calling_station TEXT NOT NULL,
    called_station  TEXT NOT NULL,
    nas_port        TEXT NOT NULL,
    PRIMARY KEY (subscription, started_at, region, nas, session_id)
)
