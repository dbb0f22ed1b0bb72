-- The accounts that a roll-back has taken out of use, unless staff have sold a service on them since. successor is the
-- newest account that a later wave has made for the same old account, or NULL.
CREATE OR REPLACE VIEW published.returned_accounts AS
SELECT b.account, (SELECT max(n.account) FROM branch_accounts AS n
		WHERE n.branch = b.branch AND n.source_id = b.source_id AND n.wave > b.wave AND n.wave = (
			SELECT max(l.wave) FROM branch_accounts AS l WHERE l.branch = b.branch AND l.source_id = b.source_id)) AS successor
FROM branch_accounts AS b
WHERE b.rolled_back AND NOT EXISTS (SELECT 1 FROM published.subscriptions AS s
	WHERE s.account = b.account AND s.cut_over = 0 AND NOT s.terminated)
