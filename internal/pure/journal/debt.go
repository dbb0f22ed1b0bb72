package journal

// DebtNotice is the Ref of a KindNotice entry that says that a service was stopped for debt, or has resumed. Its
// Quantity is the debt, which is 0 in the second case.
const DebtNotice = "@debt"

// NotesDebt reports whether the entry is such a notice, and not that of a plan's threshold.
func (e *Entry) NotesDebt() bool {
	return e.Kind == KindNotice && e.Ref == DebtNotice && e.Detail == ""
}
