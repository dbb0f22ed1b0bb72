-- A mobile core's platform is sent IMSIs and speeds.
ALTER TABLE partner_platforms ADD COLUMN IF NOT EXISTS sims BOOL NOT NULL DEFAULT FALSE
