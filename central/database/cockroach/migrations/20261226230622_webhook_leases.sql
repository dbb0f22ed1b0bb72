-- Which server sends to an endpoint. The row outlives its endpoint, so that the purge finds the old deliveries.
CREATE TABLE IF NOT EXISTS webhook_leases (
	endpoint TEXT PRIMARY KEY,
	holder TEXT NOT NULL,
	free_at TIMESTAMPTZ NOT NULL
)
