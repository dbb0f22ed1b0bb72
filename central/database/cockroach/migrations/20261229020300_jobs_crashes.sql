-- crashes counts the attempts that ended without a word from their server, since a person last retried the job.
ALTER TABLE jobs ADD COLUMN IF NOT EXISTS crashes INT8 NOT NULL DEFAULT 0
