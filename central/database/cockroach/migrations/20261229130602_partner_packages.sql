-- What an offering gives on a platform. Each transaction that emits an event reads this table, so it must seldom change.
CREATE TABLE IF NOT EXISTS partner_packages (
    platform TEXT NOT NULL,
    offering TEXT NOT NULL,
    packages TEXT[] NOT NULL,
    devices  INT8 NOT NULL,
    add_on   BOOL NOT NULL,
    PRIMARY KEY (platform, offering)
)
