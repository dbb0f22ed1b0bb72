-- What an admin sets in the console for the whole installation, as JSON by name.
CREATE TABLE IF NOT EXISTS installation_settings (
    name  TEXT NOT NULL PRIMARY KEY,
    value TEXT NOT NULL
)
