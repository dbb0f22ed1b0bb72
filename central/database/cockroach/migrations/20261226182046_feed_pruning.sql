-- Superseded feed rows up to number up_to may be deleted, and pruned of them are. next_up_to had been sent at noted_at.
CREATE TABLE IF NOT EXISTS feed_pruning (
    region     TEXT NOT NULL PRIMARY KEY,
    up_to      INT8 NOT NULL,
    pruned     INT8 NOT NULL,
    next_up_to INT8 NOT NULL,
    noted_at   TIMESTAMPTZ NOT NULL
)
