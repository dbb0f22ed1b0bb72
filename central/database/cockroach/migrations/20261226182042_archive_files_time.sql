CREATE INDEX IF NOT EXISTS archive_files_time ON archive_files (region, last_us) WHERE NOT restored
