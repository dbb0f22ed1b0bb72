CREATE OR REPLACE VIEW published.branch_accounts AS
SELECT account, branch, number, rolled_back
FROM branch_accounts
