CREATE OR REPLACE VIEW published.disabled_staff AS
SELECT id, login FROM operators WHERE revoked
