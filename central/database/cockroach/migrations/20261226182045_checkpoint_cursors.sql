-- The last entry of each epoch that account_checkpoints include.
CREATE TABLE IF NOT EXISTS checkpoint_cursors (
    region TEXT NOT NULL,
    epoch  INT8 NOT NULL,
    seq    INT8 NOT NULL,
    PRIMARY KEY (region, epoch)
)
