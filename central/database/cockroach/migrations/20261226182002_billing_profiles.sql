-- How an account is billed, where that differs from the defaults. An empty text, or a term of -1, is the default.
-- anniversary is a date; without one, cycles follow the calendar.
CREATE TABLE IF NOT EXISTS billing_profiles (
    account      TEXT NOT NULL PRIMARY KEY,
    entity       TEXT NOT NULL,
    cycle        TEXT NOT NULL,
    anniversary  TEXT NOT NULL,
    zone         TEXT NOT NULL,
    language     TEXT NOT NULL,
    term_days    INT8 NOT NULL,
    exemption    TEXT NOT NULL,
    consolidated BOOL NOT NULL
)
