CREATE INDEX IF NOT EXISTS branch_awaited_numbers_branch ON branch_awaited_numbers (branch, package)
