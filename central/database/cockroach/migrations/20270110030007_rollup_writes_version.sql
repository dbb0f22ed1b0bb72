CREATE INDEX IF NOT EXISTS rollup_writes_version ON rollup_writes (name, version)
