-- The last ledger entry of each epoch that is in book_lines. The row of region '' is the lock that closing a period takes.
CREATE TABLE IF NOT EXISTS book_cursors (
	region TEXT NOT NULL,
	epoch INT8 NOT NULL,
	seq INT8 NOT NULL,
	PRIMARY KEY (region, epoch)
)
