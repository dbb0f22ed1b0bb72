package journal

// The Details of KindQuarantine entries for usage that a line cannot have had, from feature level 10 on. The entry's
// bytes and seconds are what was reported beyond its cumulative counters.
const (
	DetailBadCounters = "more bytes than the line can carry"
	DetailBadTime     = "more time than has passed"
)

// IsImplausible reports whether an entry records usage that never happened, and so must never be charged.
func (e *Entry) IsImplausible() bool {
	return e.Kind == KindQuarantine && (e.Detail == DetailBadCounters || e.Detail == DetailBadTime)
}
