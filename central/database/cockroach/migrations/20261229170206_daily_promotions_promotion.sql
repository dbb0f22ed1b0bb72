CREATE INDEX IF NOT EXISTS daily_promotions_promotion ON daily_promotions (promotion, offering)
