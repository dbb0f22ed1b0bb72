CREATE INDEX by_name ON account (lower(name))
