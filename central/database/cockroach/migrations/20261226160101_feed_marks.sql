-- How far each region's feed was sent. A region that is past its mark shows that the database was restored.
CREATE TABLE IF NOT EXISTS feed_marks (
  region TEXT NOT NULL PRIMARY KEY,
  sent INT8 NOT NULL,
  diverged BOOL NOT NULL
)
