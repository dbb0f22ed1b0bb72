CREATE OR REPLACE VIEW published.accounts AS
SELECT id, customer, payer, number, currency, overdue_since, created_at
FROM accounts
