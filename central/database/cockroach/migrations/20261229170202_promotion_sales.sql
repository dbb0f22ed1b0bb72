-- The promotions that were promised. worth is the expected discount in micro-units. A row is void while its command
-- stands refused. subscription is empty until a new connection is carried out.
CREATE TABLE IF NOT EXISTS promotion_sales (
	id TEXT NOT NULL PRIMARY KEY,
	promotion TEXT NOT NULL,
	offering TEXT NOT NULL,
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	command TEXT NOT NULL,
	currency TEXT NOT NULL,
	worth INT8 NOT NULL,
	at_us INT8 NOT NULL
)
