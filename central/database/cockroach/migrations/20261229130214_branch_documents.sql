-- The imported invoices and credit notes for other features. A credit note's total is negative.
CREATE OR REPLACE VIEW branch_documents AS
SELECT r.account, a.branch, b.region, r.side AS kind, r.number, r.at, r.due, CASE WHEN r.side = 'credit_note' THEN 0 - r.amount ELSE r.amount END AS total
FROM branch_records AS r JOIN branch_accounts AS a ON a.account = r.account JOIN branches AS b ON b.id = a.branch
WHERE r.side IN ('invoice', 'credit_note')
