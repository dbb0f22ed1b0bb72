CREATE OR REPLACE VIEW published.projection_cursors AS
SELECT region, epoch, seq, watermark, daily_lag
FROM projection_cursors
