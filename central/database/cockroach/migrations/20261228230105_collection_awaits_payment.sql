-- The refund that a suspension caused has settled the debt, so the suspension lasts until the customer pays.
ALTER TABLE collection_restrictions ADD COLUMN IF NOT EXISTS awaits_payment BOOL NOT NULL DEFAULT false
