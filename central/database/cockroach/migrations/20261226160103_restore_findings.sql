-- What regions held and the centre could not explain after a restore.
CREATE TABLE IF NOT EXISTS restore_findings (
  region TEXT NOT NULL,
  kind TEXT NOT NULL,
  subject TEXT NOT NULL,
  detail TEXT NOT NULL,
  at_us INT8 NOT NULL,
  reviewed BOOL NOT NULL DEFAULT false,
  PRIMARY KEY (region, kind, subject)
)
