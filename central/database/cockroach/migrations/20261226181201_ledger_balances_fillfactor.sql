-- As for leases.
ALTER TABLE ledger_balances SET (fillfactor = 45)
