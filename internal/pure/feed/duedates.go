package feed

// SettingDueDates is the kind and the key of the region setting DueDates.
const SettingDueDates = "due-dates"

// DefaultIsolationDays is part of the regions' rules, so another value needs a feature level.
const DefaultIsolationDays = 60

// DueDates lets usage limits leave out all fees of an account whose lease is not Overdue. From feature level 10 on, a
// region that lacks the setting does the same, with DefaultIsolationDays.
type DueDates struct {
	// IsolationDays is how long an isolated region relies on the flags that it has.
	IsolationDays int64 `json:"isolation_days"`
}
