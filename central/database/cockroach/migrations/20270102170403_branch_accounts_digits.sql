-- The groups of digits in the number, by which it is found however it is typed. Package payref makes the same key.
ALTER TABLE branch_accounts ADD COLUMN IF NOT EXISTS digits TEXT GENERATED ALWAYS AS (
	substring(coalesce(nullif(btrim(regexp_replace(number, '[^0123456789]+', ' ', 'g')), ''), number), 1, 100)) STORED
