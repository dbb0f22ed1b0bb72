CREATE TABLE IF NOT EXISTS lead_settings (
	id INT8 NOT NULL PRIMARY KEY,
	form_enabled BOOL NOT NULL,
	keep_days INT8 NOT NULL,
	privacy_url TEXT NOT NULL
)
