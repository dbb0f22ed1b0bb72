-- For lists by balance: the amount of a customer's money account, to two significant digits. Small charges leave it as
-- it is, and so do not write its index. Accounts other than the prepaid one hold debts; a credit there counts as endless.
ALTER TABLE ledger_balances ADD COLUMN IF NOT EXISTS rounded DECIMAL GENERATED ALWAYS AS (CASE
	WHEN amount = 0 OR length(unit) <> 3 OR split_part(account, ':', 1) NOT IN
		('liability/prepaid', 'asset/receivable', 'asset/offline-lent', 'asset/credit-line', 'suspense/restore') THEN NULL
	WHEN amount < 0 AND split_part(account, ':', 1) <> 'liability/prepaid' THEN -9000000000000000000::DECIMAL
	ELSE round(amount, 2 - length(abs(amount)::TEXT)) END) STORED
