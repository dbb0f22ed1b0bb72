CREATE INDEX IF NOT EXISTS outages_waiting ON outages (id) WHERE survey_state = 'waiting'
