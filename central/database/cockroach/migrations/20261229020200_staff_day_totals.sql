-- What each member of staff has booked on a day without approval. subject is a limit's permission, and an account.
CREATE TABLE IF NOT EXISTS staff_day_totals (
	staff TEXT NOT NULL,
	day TEXT NOT NULL,
	subject TEXT NOT NULL,
	amount INT8 NOT NULL,
	PRIMARY KEY (staff, day, subject)
)
