CREATE INDEX IF NOT EXISTS ledger_balances_rounded ON ledger_balances (rounded) WHERE rounded IS NOT NULL
