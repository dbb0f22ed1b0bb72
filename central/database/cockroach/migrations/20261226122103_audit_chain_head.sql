-- Both ends of audit_chain, authenticated. The only row has id 1.
CREATE TABLE IF NOT EXISTS audit_chain_head (
	id INT8 NOT NULL PRIMARY KEY,
	base_seq INT8 NOT NULL,
	base_mac BYTEA,
	last_seq INT8 NOT NULL,
	last_mac BYTEA,
	expired_before_us INT8 NOT NULL,
	mac BYTEA NOT NULL
)
