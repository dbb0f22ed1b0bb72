-- Every batch of charges updates these rows. With room on its page, PostgreSQL updates a row
-- without a new index entry. CockroachDB accepts the setting and ignores it.
ALTER TABLE leases SET (fillfactor = 45)
