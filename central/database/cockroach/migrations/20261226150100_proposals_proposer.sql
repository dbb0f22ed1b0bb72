CREATE INDEX IF NOT EXISTS proposals_proposer ON proposals (proposer, proposed_at, id)
