CREATE UNIQUE INDEX IF NOT EXISTS referral_codes_code ON referral_codes (code)
