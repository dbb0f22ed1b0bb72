-- The customer account, partner or region of a sub-account.
ALTER TABLE book_lines ADD COLUMN IF NOT EXISTS owner TEXT GENERATED ALWAYS AS (split_part(account, ':', 2)) STORED
