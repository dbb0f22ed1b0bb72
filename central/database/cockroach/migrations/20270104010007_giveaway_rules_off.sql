-- An installation that has users keeps working as before. A new one gets no row, so its rules are on.
INSERT INTO giveaway_rules (id, settings)
SELECT 'all', '{"approve_large_discounts":false,"approve_backdating":false,"approve_late_outages":false}'
WHERE EXISTS (SELECT 1 FROM operators)
ON CONFLICT (id) DO NOTHING
