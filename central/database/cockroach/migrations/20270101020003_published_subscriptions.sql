-- It leaves out the credentials.
CREATE OR REPLACE VIEW published.subscriptions AS
SELECT id, account, home, moving_to, login, address, offering, promotion, referred_by, birthday,
	barred, terminated, speed_cap, overdue_since, since, cut_over, paid_until, closed_at, created_at, version
FROM subscriptions
