CREATE INDEX IF NOT EXISTS exit_fee_waivers_source ON exit_fee_waivers (source)
