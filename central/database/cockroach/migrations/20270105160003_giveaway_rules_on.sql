-- Turns the rules for approval on where an upgrade has turned them off, unless staff have ticked one since. That upgrade
-- found users, and a sandbox dates its users by its own clock.
DELETE FROM giveaway_rules
WHERE id = 'all'
	AND settings = '{"approve_large_discounts":false,"approve_backdating":false,"approve_late_outages":false}'
	AND (EXISTS (SELECT 1 FROM sandbox)
		OR EXISTS (SELECT 1 FROM operators AS o JOIN schema_migrations AS m ON o.created_at < m.applied_at
			WHERE m.name = 'migrations/20270104010007_giveaway_rules_off.sql'))
