-- At most one row. A rebuild raises generation, and clearing is true until the old rows are deleted.
CREATE TABLE IF NOT EXISTS projection_state (
    id         INT8 NOT NULL PRIMARY KEY,
    generation INT8 NOT NULL,
    clearing   BOOL NOT NULL
)
