package parallel

// Causes of a difference.
const (
	CauseWay      = "way"
	CauseCutOff   = "cut_off"
	CauseServed   = "served"
	CausePause    = "pause"
	CauseUsage    = "usage"
	CauseMore     = "charges_more"
	CauseLess     = "charges_less"
	CauseUnmapped = "unmapped"
	CauseFailed   = "not_rated"

	CausePrice    = "other_price"
	CauseDays     = "other_days"
	CauseAssumed  = "assumed_pause"
	CauseNoMonths = "not_compared"
)

// Cause says what a group of differences is, and what to do about it. The catalogs translate both texts.
type Cause struct {
	Name, Title, Fix string
	Explained        bool
}

// Causes lists the causes, the gravest first.
func Causes() []Cause {
	return []Cause{
		{Name: CauseWay, Title: "Another way of charging fits",
			Fix: "Take the proposed way for the plan, and repeat the run."},
		{Name: CauseCutOff, Title: "Meridian would have stopped service on days with sessions",
			Fix: "Check whether the old system gave credit, or served debtors."},
		{Name: CauseServed, Title: "Meridian would have served on days when the old system did not",
			Fix: "Check when the old system stopped service for debt."},
		{Name: CausePause, Title: "A pause or a bar is charged otherwise",
			Fix: "Accept it if the next pauses may follow Meridian's rules."},
		{Name: CauseUsage, Title: "Usage is charged otherwise",
			Fix: "Compare the plan's included volume and its price of traffic with the old system's."},
		{Name: CauseMore, Title: "Meridian would have charged more",
			Fix: "Look for a discount or a free period that the package lacks, or a fee that the old system missed."},
		{Name: CauseLess, Title: "Meridian would have charged less",
			Fix: "Look for a service or a price that the package lacks, or a fee that the old system took twice."},
		{Name: CauseUnmapped, Title: "The plan is not mapped", Fix: "Map it to an offering, or keep its old price."},
		{Name: CauseFailed, Title: "The offering cannot be replayed", Fix: "The account's note says why."},
		{Name: CausePrice, Title: "The new plan has other prices", Explained: true,
			Fix: "The old prices fit. Tell the customers about the new ones."},
		{Name: CauseDays, Title: "The same amounts are charged on other days", Explained: true,
			Fix: "The dry run compares the day of the next bill."},
		{Name: CauseAssumed, Title: "A time without fees and sessions counts as a pause", Explained: true,
			Fix: "Add past pauses to the package to check them."},
		{Name: CauseNoMonths, Title: "No month could be compared", Explained: true,
			Fix: "The service is new or free, or its price has changed since the period."},
	}
}

// CauseOf returns a zero Cause for an unknown name.
func CauseOf(name string) Cause {
	for _, c := range Causes() {
		if c.Name == name {
			return c
		}
	}
	return Cause{}
}
