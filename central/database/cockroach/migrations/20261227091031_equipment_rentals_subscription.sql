CREATE INDEX IF NOT EXISTS equipment_rentals_subscription ON equipment_rentals (subscription)
