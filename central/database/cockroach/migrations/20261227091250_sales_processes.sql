CREATE TABLE IF NOT EXISTS sales_processes (
    process TEXT NOT NULL PRIMARY KEY,
    steps   TEXT NOT NULL -- JSON
)
