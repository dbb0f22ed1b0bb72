-- From when fees in arrears are counted, by subscription: what a new epoch begins with.
CREATE INDEX IF NOT EXISTS ledger_entries_begun ON ledger_entries (subscription, region, epoch, seq) WHERE kind = 28
