-- What an account's archived entries of one day add up to. sums is a list of ledger.Sum.
CREATE TABLE IF NOT EXISTS archived_usage (
    account TEXT NOT NULL,
    day     DATE NOT NULL,
    sums    BYTEA NOT NULL,
    PRIMARY KEY (account, day)
)
