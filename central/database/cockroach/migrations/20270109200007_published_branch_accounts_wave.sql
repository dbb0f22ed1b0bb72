CREATE OR REPLACE VIEW published.branch_accounts AS
SELECT account, branch, number, rolled_back, wave, loaded_at
FROM branch_accounts
