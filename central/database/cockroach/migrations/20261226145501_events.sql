-- What happened to a customer. data is a JSON object of strings, without personal data.
CREATE TABLE IF NOT EXISTS events (
    customer     TEXT NOT NULL,
    at           TIMESTAMPTZ NOT NULL,
    id           TEXT NOT NULL,
    kind         TEXT NOT NULL,
    account      TEXT NOT NULL,
    subscription TEXT NOT NULL,
    actor        TEXT NOT NULL,
    amount       INT8 NOT NULL,
    currency     TEXT NOT NULL,
    data         TEXT NOT NULL,
    PRIMARY KEY (customer, at, id)
)
