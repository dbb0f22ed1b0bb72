CREATE OR REPLACE VIEW published.promotion_authors AS
SELECT offering, promotion, version, since, author, approver
FROM promotion_authors
