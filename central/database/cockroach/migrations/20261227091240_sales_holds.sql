CREATE TABLE IF NOT EXISTS sales_holds (
    sales_order TEXT NOT NULL,
    kind        TEXT NOT NULL, -- login, ip_address or subscription
    value       TEXT NOT NULL,
    PRIMARY KEY (sales_order, kind),
    UNIQUE (value, kind)
)
