-- The numbers of sales contracts, which payers may quote.
CREATE OR REPLACE VIEW published.contracts AS SELECT number, customer FROM contracts
