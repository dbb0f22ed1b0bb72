CREATE OR REPLACE VIEW published.bank_payers AS
SELECT bank_key, account FROM bank_payers
