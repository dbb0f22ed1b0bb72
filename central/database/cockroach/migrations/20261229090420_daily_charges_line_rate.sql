-- A copy of the tax rate of an invoiced fee's line, as in invoices.LineRates. With NULL, reports look the line up.
ALTER TABLE daily_charges ADD COLUMN IF NOT EXISTS line_rate INT8
