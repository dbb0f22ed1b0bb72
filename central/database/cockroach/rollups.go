package cockroach

// The topics of rollup_changes that the core writes. Their keys are accounts. A row tells the office that the reports'
// roll-ups no longer describe the account; see docs/development/design/projections.md.
const (
	ServicesChanged = "services" // the account's subscriptions, or the customer who owns it
	SellerChanged   = "seller"   // the region or the tax of all its charges
)

// noteServices begins a statement that notes the accounts of the SELECT after it.
const noteServices = `INSERT INTO rollup_changes (topic, key) SELECT DISTINCT '` + ServicesChanged + `', account `
