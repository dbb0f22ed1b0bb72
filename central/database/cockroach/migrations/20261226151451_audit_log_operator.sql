CREATE INDEX IF NOT EXISTS audit_log_operator ON audit_log (operator, at_us, id)
