-- Fills the pool of the FreeRADIUS of meridian bench peer with 100.64.0.0/17.
INSERT INTO radippool (pool_name, framedipaddress, expiry_time)
SELECT 'main', '100.64.0.0'::INET + n, now() - INTERVAL '1 day' FROM generate_series(1, 32766) AS n;
ANALYZE radippool;

-- FreeRADIUS expects PostgreSQL's default, and the embedded server has Meridian's.
ALTER ROLE CURRENT_USER SET default_transaction_isolation = 'read committed';
