-- Settings of billing as JSON, by name: runs, tax, and how far scheduled billing has come.
CREATE TABLE IF NOT EXISTS billing_settings (
    name  TEXT NOT NULL PRIMARY KEY,
    value TEXT NOT NULL
)
