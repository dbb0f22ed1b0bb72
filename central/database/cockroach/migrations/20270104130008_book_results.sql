-- What the books' job last computed for an open month. kind is end or checks. turnover identifies the books that it read.
CREATE TABLE IF NOT EXISTS book_results (
	month TEXT NOT NULL,
	kind TEXT NOT NULL,
	turnover TEXT NOT NULL,
	began_at TIMESTAMPTZ NOT NULL,
	ended_at TIMESTAMPTZ NOT NULL,
	result JSONB NOT NULL,
	PRIMARY KEY (month, kind)
)
