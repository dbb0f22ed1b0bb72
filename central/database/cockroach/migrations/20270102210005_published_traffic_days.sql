CREATE OR REPLACE VIEW published.traffic_days AS
SELECT subscription, day, bytes_in, bytes_out, seconds
FROM daily_traffic
