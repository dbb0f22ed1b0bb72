-- One row for each rate of an invoice. rate is in parts per million. added is the part of tax that came on top of net prices.
CREATE TABLE IF NOT EXISTS invoice_taxes (
	invoice TEXT NOT NULL,
	n INT4 NOT NULL,
	code TEXT NOT NULL,
	category TEXT NOT NULL,
	rate INT8 NOT NULL,
	exemption TEXT NOT NULL,
	net INT8 NOT NULL,
	tax INT8 NOT NULL,
	added INT8 NOT NULL,
	PRIMARY KEY (invoice, n)
)
