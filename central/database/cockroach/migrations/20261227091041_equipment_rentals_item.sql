CREATE INDEX IF NOT EXISTS equipment_rentals_item ON equipment_rentals (serial_number)
