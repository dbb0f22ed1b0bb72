-- The services that were taken over with a discount, which takes discount off price. A former service is here only if
-- it was free, because its monthly price of 0 would otherwise mean an unknown one.
CREATE OR REPLACE VIEW published.imported_discounts AS
SELECT s.account, s.subscription, s.offering, s.price, s.discount
FROM branch_services AS s JOIN branch_accounts AS a ON a.account = s.account WHERE s.discount > 0 AND NOT a.rolled_back
