-- invoice_shares_issued takes its place.
DROP INDEX IF EXISTS invoice_shares_account
