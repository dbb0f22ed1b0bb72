// Package bills has the lines in which a dry run compares each account's next bills with its last old one.
package bills

// Causes of a difference. An account has the first that applies.
const (
	Price       = "other_price" // the offering has another fee or period than the old plan
	Tax         = "other_tax"
	Stopped     = "stopped" // a service is paused, barred or suspended, or has not begun
	Leaving     = "leaving"
	First       = "first_bill"
	Day         = "other_day"
	Same        = "equal"
	Discount    = "discount_ends"
	NextPlan    = "next_plan"
	Extras      = "extras"  // the last bill had usage, one-time charges or a service's first days
	Periods     = "periods" // not every fee is due once on each bill
	Unexplained = "unexplained"
)

// Causes lists them for people: first those that need a decision.
func Causes() []string {
	return []string{Unexplained, Price, Tax, Day, NextPlan, Discount, Leaving, Stopped, Extras, Periods, First, Same}
}

// Noticed reports whether the old system would have sent another bill.
func Noticed(cause string) bool {
	return cause == Unexplained || cause == Price || cause == Tax || cause == Day
}

// ComparedBill is an invoice of the old system, or one that Meridian will issue.
type ComparedBill struct {
	Day   string `format:"date" json:"day"`
	Total string `doc:"With tax." json:"total"`
}

// ComparedBills compares one account.
type ComparedBills struct {
	Source string         `doc:"The old account id." json:"source"`
	Number string         `doc:"The old contract number." json:"number,omitempty"`
	Last   *ComparedBill  `doc:"The last invoice or, without invoices, the last month of charges." json:"last,omitempty"`
	Next   []ComparedBill `doc:"Up to three invoices, without usage." json:"next" nullable:"false"`
	Cause  string         `doc:"Why they differ, or equal." json:"cause"`
}
