CREATE INDEX IF NOT EXISTS audit_log_unsealed ON audit_log (at_us, id) WHERE chain_seq = 0
