-- The fees of contracts for leaving before free_from. amount includes tax. ended_at is set when the service has ended,
-- and the transaction that then charges the fee deletes the service's rows.
CREATE TABLE IF NOT EXISTS exit_fees (
	subscription TEXT NOT NULL,
	sales_order TEXT NOT NULL,
	amount INT8 NOT NULL,
	language TEXT NOT NULL,
	free_from TIMESTAMPTZ NOT NULL,
	ended_at TIMESTAMPTZ,
	PRIMARY KEY (subscription, sales_order)
)
