CREATE INDEX IF NOT EXISTS card_notices_problems ON card_notices (payment, gateway, kind, id) WHERE problem <> '' AND NOT dismissed
