CREATE INDEX IF NOT EXISTS equipment_rentals_order ON equipment_rentals (sales_order)
