-- It leaves out the projector's own state.
CREATE OR REPLACE VIEW published.subscription_status AS
SELECT subscription, region, offering, unpaid, unpaid_since, cause, paid_until, as_of
FROM subscription_status
