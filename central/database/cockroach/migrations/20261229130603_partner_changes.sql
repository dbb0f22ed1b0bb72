-- The accounts whose viewers must be worked out again. Each change has its own row, so that writers never collide.
CREATE TABLE IF NOT EXISTS partner_changes (
    id      TEXT NOT NULL PRIMARY KEY,
    account TEXT NOT NULL
)
