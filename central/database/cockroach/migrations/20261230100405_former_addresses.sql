-- The fixed addresses that subscriptions have given up.
CREATE TABLE IF NOT EXISTS former_addresses (
    subscription TEXT NOT NULL,
    until_at     TIMESTAMPTZ NOT NULL,
    region       TEXT NOT NULL,
    address      TEXT NOT NULL,
    PRIMARY KEY (subscription, until_at)
)
