CREATE INDEX IF NOT EXISTS region_settings_holder ON region_settings (value) WHERE kind IN ('login-id', 'login-alias')
