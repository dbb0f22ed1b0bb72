CREATE INDEX IF NOT EXISTS centre_movements_funds ON centre_movements (account)
	WHERE kind <> 'invoice_tax' OR key NOT LIKE 'invoice/%'
