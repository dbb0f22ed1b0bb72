-- A customer's use of self-care by day in UTC. visits counts the minutes with a request.
CREATE TABLE IF NOT EXISTS portal_activity (
	customer TEXT NOT NULL,
	day DATE NOT NULL,
	sign_ins INT8 NOT NULL,
	visits INT8 NOT NULL,
	changes INT8 NOT NULL,
	PRIMARY KEY (customer, day)
)
