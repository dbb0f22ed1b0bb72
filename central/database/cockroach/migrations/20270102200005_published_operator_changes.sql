-- The plan changes that the operator has decided, and a region has carried out.
CREATE OR REPLACE VIEW published.operator_changes AS
SELECT account, subscription, done_at FROM orders
WHERE action = 'change_offering' AND status = 'executed' AND cause = 'operator'
