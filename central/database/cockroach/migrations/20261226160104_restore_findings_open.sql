CREATE INDEX IF NOT EXISTS restore_findings_open ON restore_findings (region, kind, subject) WHERE NOT reviewed
