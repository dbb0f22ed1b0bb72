-- Whether the revenue by component, and so the partners' shares, include the entry. Releases up to 0.5.0 leave it out.
ALTER TABLE late_entries ADD COLUMN IF NOT EXISTS summed BOOL NOT NULL DEFAULT FALSE
