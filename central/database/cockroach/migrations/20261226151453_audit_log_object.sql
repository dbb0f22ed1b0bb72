CREATE INDEX IF NOT EXISTS audit_log_object ON audit_log (object_start, at_us, id)
