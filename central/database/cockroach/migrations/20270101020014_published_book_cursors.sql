CREATE OR REPLACE VIEW published.book_cursors AS
SELECT region, epoch, seq
FROM book_cursors
