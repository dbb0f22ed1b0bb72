-- day is in the time zone of the offering.
CREATE TABLE IF NOT EXISTS daily_traffic (
    subscription TEXT NOT NULL,
    day          DATE NOT NULL,
    bytes_in     INT8 NOT NULL,
    bytes_out    INT8 NOT NULL,
    seconds      INT8 NOT NULL,
    PRIMARY KEY (subscription, day)
)
