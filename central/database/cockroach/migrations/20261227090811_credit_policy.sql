-- The one row of credit check settings. policy is JSON. secret is the outside service's key, sealed.
CREATE TABLE IF NOT EXISTS credit_policy (
	id INT8 NOT NULL PRIMARY KEY,
	policy TEXT NOT NULL,
	secret BYTEA
)
