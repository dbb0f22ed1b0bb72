CREATE INDEX IF NOT EXISTS rollup_months_month ON rollup_months (month)
