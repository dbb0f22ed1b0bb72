-- needs_approval is the rule of give-aways that a row has met in the preview.
ALTER TABLE mass_changes ADD COLUMN IF NOT EXISTS author TEXT NOT NULL DEFAULT '',
	ADD COLUMN IF NOT EXISTS approver TEXT NOT NULL DEFAULT '',
	ADD COLUMN IF NOT EXISTS needs_approval TEXT NOT NULL DEFAULT ''
