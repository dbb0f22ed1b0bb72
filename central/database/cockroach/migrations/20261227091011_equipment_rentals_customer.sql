CREATE INDEX IF NOT EXISTS equipment_rentals_customer ON equipment_rentals (customer)
