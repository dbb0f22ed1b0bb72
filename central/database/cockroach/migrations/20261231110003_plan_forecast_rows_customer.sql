CREATE INDEX IF NOT EXISTS plan_forecast_rows_customer ON plan_forecast_rows (customer)
