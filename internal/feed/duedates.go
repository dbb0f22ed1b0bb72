package feed

// SettingDueDates is the kind and the key of the region setting DueDates.
const SettingDueDates = "due-dates"

// DueDates lets usage limits leave out all fees of an account whose lease is not Overdue. The setting exists only while
// billing is scheduled, because without invoices nothing becomes overdue.
type DueDates struct {
	// IsolationDays is how long an isolated region relies on the flags that it has.
	IsolationDays int64 `json:"isolation_days"`
}
