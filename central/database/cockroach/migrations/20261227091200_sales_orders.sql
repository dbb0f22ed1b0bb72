CREATE TABLE IF NOT EXISTS sales_orders (
    id           TEXT        NOT NULL PRIMARY KEY,
    number       INT8        NOT NULL,
    version      INT8        NOT NULL,
    process      TEXT        NOT NULL,
    steps        TEXT[]      NOT NULL,
    state        TEXT        NOT NULL,
    step         TEXT        NOT NULL,
    owner        TEXT        NOT NULL, -- a role, or empty
    assignee     TEXT        NOT NULL, -- a login, or empty
    customer     TEXT        NOT NULL,
    account      TEXT        NOT NULL,
    subscription TEXT        NOT NULL,
    region       TEXT        NOT NULL,
    lead         TEXT        NOT NULL,
    offering     TEXT        NOT NULL,
    sealed       BYTEA,                -- the entered data and the log, under the key of the customer
    created_at   TIMESTAMPTZ NOT NULL,
    due_at       TIMESTAMPTZ NOT NULL,
    activated_at TIMESTAMPTZ,
    term_ends_at TIMESTAMPTZ,          -- of the minimum term in the contract, counted from activation
    closed_at    TIMESTAMPTZ
)
