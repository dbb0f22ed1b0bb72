-- method is empty until a card is sold, and earned until its price is revenue. The columns between them are of the sale.
-- first_use is in Unix seconds, and 0 until then.
CREATE TABLE IF NOT EXISTS hotspot_cards (
	batch INT8 NOT NULL,
	seq INT8 NOT NULL,
	method TEXT NOT NULL,
	dealer TEXT NOT NULL,
	commission INT8 NOT NULL,
	entity TEXT NOT NULL,
	category TEXT NOT NULL,
	rate INT8 NOT NULL,
	tax INT8 NOT NULL,
	earned TEXT NOT NULL,
	first_use INT8 NOT NULL,
	bytes INT8 NOT NULL,
	PRIMARY KEY (batch, seq)
)
