CREATE OR REPLACE VIEW published.promotion_days AS
SELECT account, day, subscription, offering, promotion, discount, bonus
FROM daily_promotions
