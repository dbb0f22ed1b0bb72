-- The imported payments and charges for other features, without their texts.
CREATE OR REPLACE VIEW branch_entries AS
SELECT h.account, h.branch, b.region, h.side, h.at, h.amount, h.currency, h.kind, h.offering, h.employee
FROM branch_history AS h JOIN branches AS b ON b.id = h.branch
