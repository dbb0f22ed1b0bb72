package invoices

// UnbilledAccounts is a subquery with the accounts that have a charge on no document.
const UnbilledAccounts = `(SELECT account FROM daily_charges WHERE invoice = '' AND amount <> 0
	UNION ALL SELECT account FROM adjustments WHERE invoice = '' AND kind <> 'write_off')`
