-- The contract and invoice numbers that moved accounts had in their old systems. A roll-back deletes the invoices.
CREATE OR REPLACE VIEW published.old_numbers AS
SELECT digits, number, account, 'contract'::TEXT AS kind, 0::INT8 AS total FROM branch_accounts WHERE NOT rolled_back
UNION ALL SELECT digits, number, account, side, amount FROM branch_records WHERE side = 'invoice'
