-- A line in the state 'repeated' is the transaction of the line that repeats names, as a file of another format has it.
ALTER TABLE bank_lines ADD COLUMN IF NOT EXISTS repeats TEXT NOT NULL DEFAULT ''
