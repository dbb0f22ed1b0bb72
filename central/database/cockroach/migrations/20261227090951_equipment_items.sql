-- Equipment for rent. rental is the one open rental, or empty. deposit is in micro-units.
CREATE TABLE IF NOT EXISTS equipment_items (
	serial_number TEXT NOT NULL PRIMARY KEY,
	model TEXT NOT NULL,
	deposit INT8 NOT NULL,
	currency TEXT NOT NULL,
	state TEXT NOT NULL,
	rental TEXT NOT NULL
)
