CREATE OR REPLACE VIEW published.reversed_cashbacks AS
SELECT account, at_us, amount
FROM centre_movements WHERE kind = 'cashback_reversed'
