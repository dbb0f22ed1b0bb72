-- The contract and invoice numbers of the branches' old systems. The account is empty if it has not moved.
-- begun is whether a wave of the branch has moved any account.
CREATE OR REPLACE VIEW published.branch_numbers AS
SELECT digits, number, account, 'contract'::TEXT AS kind, 0::INT8 AS total, branch, TRUE AS begun
FROM branch_accounts WHERE NOT rolled_back
UNION ALL SELECT r.digits, r.number, r.account, r.side, r.amount,
	(SELECT a.branch FROM branch_accounts AS a WHERE a.account = r.account), TRUE
FROM branch_records AS r WHERE r.side = 'invoice'
UNION ALL SELECT n.digits, n.number, '', 'contract', 0::INT8, n.branch,
	(SELECT min(a.wave) FROM branch_accounts AS a WHERE a.branch = n.branch) IS NOT NULL
FROM branch_awaited_numbers AS n JOIN branches AS b ON b.id = n.branch
