CREATE OR REPLACE VIEW published.branch_regions AS
SELECT a.account, b.region
FROM branch_accounts AS a JOIN branches AS b ON b.id = a.branch
