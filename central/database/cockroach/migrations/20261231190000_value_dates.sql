-- Payments and reversals that reached the bank or agent before the day on which Meridian booked them. claim is empty for
-- the payment itself. booked is received, or the first day that was open. at is after the allocations that it caused.
CREATE TABLE IF NOT EXISTS value_dates (
	payment TEXT NOT NULL,
	claim TEXT NOT NULL,
	received DATE NOT NULL,
	booked DATE NOT NULL,
	at TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (payment, claim)
)
