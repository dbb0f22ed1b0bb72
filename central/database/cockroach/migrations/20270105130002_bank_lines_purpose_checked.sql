-- False for a line of 0.5.0 or earlier, where a known payer decided even if the purpose named somebody else.
ALTER TABLE bank_lines ADD COLUMN IF NOT EXISTS purpose_checked BOOL NOT NULL DEFAULT false
