CREATE INDEX IF NOT EXISTS branch_history_old_fees ON branch_history (account, offering, at)
WHERE subscription IS NULL AND side = 'charge' AND kind = 'fee' AND amount > 0
