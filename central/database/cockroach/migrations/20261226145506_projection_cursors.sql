-- The last projected entry of each epoch, and the newest watermark up to there (Unix seconds).
CREATE TABLE IF NOT EXISTS projection_cursors (
    region    TEXT NOT NULL,
    epoch     INT8 NOT NULL,
    seq       INT8 NOT NULL,
    watermark INT8 NOT NULL,
    PRIMARY KEY (region, epoch)
)
