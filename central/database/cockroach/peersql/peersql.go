// Package peersql has the SQL for the database of the FreeRADIUS that meridian bench peer measures. It is for
// PostgreSQL only.
package peersql

// SetUp fills the address pool with 100.64.0.0/17. It also restores PostgreSQL's default isolation, which FreeRADIUS
// expects and the embedded server does not have.
const SetUp = `INSERT INTO radippool (pool_name, framedipaddress, expiry_time)
SELECT 'main', '100.64.0.0'::INET + n, now() - INTERVAL '1 day' FROM generate_series(1, 32766) AS n;
ANALYZE radippool;
ALTER ROLE CURRENT_USER SET default_transaction_isolation = 'read committed';`
