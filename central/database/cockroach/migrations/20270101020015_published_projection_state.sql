CREATE OR REPLACE VIEW published.projection_state AS
SELECT id, generation
FROM projection_state
