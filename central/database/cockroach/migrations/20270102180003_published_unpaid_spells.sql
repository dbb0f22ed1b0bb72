-- A termination does not set ended.
CREATE OR REPLACE VIEW published.unpaid_spells AS
SELECT account, subscription, began, ended, left_at
FROM unpaid_spells
