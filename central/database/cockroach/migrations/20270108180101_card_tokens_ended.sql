-- Set while a card is kept only so that the termination which has ended it can be undone.
ALTER TABLE card_tokens ADD COLUMN IF NOT EXISTS ended_at TIMESTAMPTZ
