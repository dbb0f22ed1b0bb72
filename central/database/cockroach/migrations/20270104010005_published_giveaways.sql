CREATE OR REPLACE VIEW published.giveaways AS
SELECT source, account, at, kind, subscription, amount, currency, author, approver, reason
FROM giveaways
