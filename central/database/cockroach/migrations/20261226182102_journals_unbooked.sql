CREATE INDEX IF NOT EXISTS journals_unbooked ON journals (source)
	WHERE booked IS NULL AND source NOT LIKE 'entry/%' AND source NOT LIKE 'archive/%'
