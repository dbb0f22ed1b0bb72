-- What a region last said of a NAS, as an uptime.NAS, and when that was by the real clock.
CREATE TABLE IF NOT EXISTS nas_health (
	nas TEXT PRIMARY KEY,
	at TIMESTAMPTZ NOT NULL,
	figures JSONB NOT NULL
)
