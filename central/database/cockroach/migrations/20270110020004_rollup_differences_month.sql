CREATE INDEX IF NOT EXISTS rollup_differences_month ON rollup_differences (month, account)
