package analytics

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"meridian/central/database/db"
)

// layout says how the export divides a view into folders.
type layout int

const (
	byDay    layout = iota // by the columns day and region
	byMonth                // by the columns month and region
	snapshot               // whole, by region, under the day of each export
	single                 // one file without history
)

// key is the name of the date in a folder's name.
func (l layout) key() string {
	if l == byMonth {
		return "month"
	}
	return "day"
}

// folders returns the date of the folder that has each day.
func (l layout) folders(days []time.Time) []string {
	return db.Column(days, func(day time.Time) string {
		if l == byMonth {
			day = day.AddDate(0, 0, 1-day.Day())
		}
		return day.Format(time.DateOnly)
	})
}

// view describes a view of the schema, whose SQL is a migration. The descriptions become comments in the database, from
// which `make docs` writes docs/reference/views.md.
type view struct {
	name, about string
	columns     comments // those that commonColumns lacks, or that mean something else here
	layout      layout
	blank       string   // the released text columns whose NULL is an empty text in the files
	erasable    bool     // an erasure has its file written again; it needs the layout single
	expires     bool     // its rows are deleted after the retention of sessions
	changes     *changes // nil if each export compares all its days
}

type comments map[string]string

func (v view) comment(column string) string {
	return cmp.Or(v.columns[column], commonColumns()[column])
}

func (v view) isBlank(column string) bool { return slices.Contains(strings.Fields(v.blank), column) }

// labelsView has the only file with towns and tags, so an erasure has no history to rewrite.
const labelsView = "customer_labels"

// borrows reports whether a column's values are left to the file of labelsView.
func (v view) borrows(column string) bool {
	return v.name != labelsView && (column == "town" || column == "tags")
}

func views() []view {
	return slices.Concat(monthViews(), baseViews(), moneyViews(), networkViews(), supportViews())
}

func commonColumns() comments {
	return comments{
		"customer":     "The customer's id.",
		"account":      "The account's id.",
		"subscription": "The service's id, or NULL if the row belongs to none.",
		"offering":     "The plan's id. The view plans has its name.",
		"region":       "The present home region. It is empty without a service.",
		"branch":       "The acquired branch that the account came from, or (none).",
		"wave":         "The number of the branch's wave that moved the account. NULL if none did, or it was rolled back.",
		"source":       "meridian, or imported:BRANCH for a row of an old system's history.",
		"currency":     "The currency of the amounts. Always group by it.",
		"created_at":   "When it was created in Meridian.",
		"town":         "The customer's present town. NULL unless towns are switched on, and after an erasure.",
		"tags":         "The customer's tags, with commas between. NULL unless they are switched on, and after an erasure.",
		"nas":          "The id of the NAS.",
		"bytes_up":     "The bytes that the customer sent.",
		"bytes_down":   "The bytes that the customer received.",
		"method":       "How it was paid, such as cash or bank.",
		"report_day":   "The day on which the reports count it.",

		"imported_amount": "The amount of an imported row, whose other amounts are 0. It is 0 in Meridian's own rows.",

		"month":       "The first day of the month, in the installation's time zone.",
		"at_start":    "Whether the service was running when the month began.",
		"at_end":      "Whether it was running when the month ended, or is now in the present month.",
		"served":      "Whether it was running at any time in the month.",
		"opening_mrr": "Monthly recurring revenue at the start of the month, after discounts and without tax. 0 while paused.",
		"mrr":         "Monthly recurring revenue at the end of the month, after discounts and without tax. 0 while paused.",
		"charged":     "The month's charges less credits, with tax.",
		"revenue":     "The month's charges and expired balances less credits, without tax.",
		"earned":      "Revenue with each fee spread over the days that it pays for.",
	}
}

func monthViews() []view {
	return []view{
		{name: "service_months", layout: byMonth, changes: monthChanges(),
			about: "One row for each service and month, with imported history. An account's own charges have a row " +
				"without a service, and hotspot cards have rows without a customer.",
			columns: comments{
				"offering":           "The id of the service's last plan in the month.",
				"since":              "The day on which the service began, or NULL if that is unknown.",
				"tenure_months":      "The calendar months since the service began.",
				"list_price":         "The monthly fees at the end of the month, before discounts and without tax.",
				"opening_list_price": "The list price at the start of the month.",
				"unpaid_mrr":         "The recurring revenue of a service whose fee is unpaid at the end of the month.",
				"movement":           "How mrr changed: new, returned, imported, expansion, contraction, churn, or NULL.",
				"imported_revenue":   "The part of revenue that an old system charged.",
				"unpaid_days":        "The days of the month for which the fee was unpaid, until the service left.",
				"tickets":            "The account's new tickets, which count for its oldest service.",
				"lost_seconds":       "The time that outages took in the month.",
				"left_on":            "The day on which the service left, if it did in this month.",
				"leaving_reason":     "Why it left, if that is known.",
			}},
		{name: "plan_months", layout: byMonth, changes: monthChanges(),
			about: "The rows of service_months, split by plan. A service that changed its plan has a row for each."},
	}
}

func baseViews() []view {
	return []view{
		{name: "customers", about: "One row for each customer.", layout: snapshot, blank: "parent",
			columns: comments{
				"kind":    "individual or company.",
				"segment": "The customer's segment.",
				"parent":  "The id of the company of which this customer is a unit.",
				"branch":  "The first by id of the acquired branches that the accounts came from, or (none).",
			}},
		{name: "balances", about: "One row for each account.", layout: snapshot,
			columns: comments{ //nolint:gosec // a credit limit is no credential
				"balance":        "Negative is debt. Credit is not included.",
				"postpaid":       "Whether the account pays after it is invoiced.",
				"credit_limit":   "How far the balance may fall below zero.",
				"account_number": "The number that the customer gives with a payment.",
			}},
		{name: "subscriptions", layout: snapshot, blank: "subscription offering",
			about: "One row for each service, unless its migration was rolled back. An account that had left before " +
				"a takeover has one terminated row without a service.",
			columns: comments{
				"status":     "active, unpaid, barred or terminated.",
				"state":      "Like status, but also suspended (for debt) or paused.",
				"paid_until": "The end of the time for which fees were charged.",
				"closed_at":  "When it was closed.",
				"since":      "Its start, in the old system if it was migrated. NULL if that is unknown.",
				"promotion":  "The id of the promotion that was sold with its plan.",
			}},
		{name: "plans", about: "One row for each plan, as in its last version.", layout: single,
			columns: comments{
				"offering": "The plan's id.",
				"name":     "Its name in the catalog.",
				"service":  "Its main service, such as internet.",
				"currency": "The currency of its prices.",
				"version":  "The number of its last version.",
				"down_bps": "Its download speed in bits per second. NULL without a limit.",
				"up_bps":   "Its upload speed in bits per second. NULL without a limit.",
				"monthly_price": "Its recurring fees for a month, which is a twelfth of 365 days. The price is the catalog's, " +
					"which may be with or without tax.",
			}},
		{name: labelsView, about: "One row for each customer who has a town or tags.", layout: single, erasable: true},
		{name: "own_fields", layout: single, erasable: true,
			about: "One row for each value of an own field that is not personal.",
			columns: comments{
				"subscription": "The service's id, or NULL for a field of the customer.",
				"field":        "The field's key.",
				"value":        "Its present value.",
			}},
		{name: "churn_scores", layout: single, erasable: true,
			about:   "One row for each customer whom the latest churn model has scored.",
			columns: comments{"risk": "The risk of leaving, from 0 to 1.", "risk_group": "high, medium or low."}},
		{name: "duplicates", layout: single,
			about:   "One row for each two customers who may be one person, until staff merge them or mark them as different.",
			columns: comments{"customer": "The lower of the two ids.", "other_customer": "The higher of the two ids."}},
		{name: "installation", about: "One row.", layout: single,
			columns: comments{"zone": "The installation's time zone, such as Europe/Berlin."}},
	}
}

func moneyViews() []view {
	return []view{
		{name: "charges", changes: chargeChanges(), blank: "customer subscription offering component invoice",
			about: "One row for each day, service and price component, and for each manual charge or credit. " +
				"Credit and debit notes are not here. For revenue, use service_months.",
			columns: comments{
				"day": "A rated charge's day in its plan's time zone. Otherwise the day in UTC.",
				"kind": "usage, fee, fee_refund, one_time, debit, correction, manual_charge or manual_credit. " +
					"An imported row has fee, usage or other.",
				"component": "The name of the plan's price component.",
				"amount": "After discount, at catalog prices, which may be with or without tax. A refund is negative, " +
					"and is without the part that a credit note had already refunded.",
				"discount": "The discount that was deducted from the amount.",
				"invoice":  "The invoice's id. NULL until it is billed.",
			}},
		{name: "invoices", changes: invoiceChanges(), blank: "invoice entity",
			about: "One row for each issued invoice or note, and for each other open item. Other items were never " +
				"invoiced, so their net and total are 0. Their amount is in claimed.",
			columns: comments{
				"invoice":        "Its id. NULL if it was imported.",
				"number":         "The document's number.",
				"kind":           "invoice, credit_note, debit_note, chargeback, opening_debt, deposit or other_debt.",
				"state":          "issued, partly_paid, paid, credited, written_off or imported.",
				"day":            "Its date. An imported document's is in UTC.",
				"due_date":       "The last day to pay it.",
				"region":         "The account's region when it was issued.",
				"entity":         "The id of the legal entity that issued it.",
				"net":            "The total without tax.",
				"tax":            "The tax.",
				"total":          "The total with tax. It is negative on a credit note.",
				"unpaid":         "What is open now.",
				"imported_total": "The total of an imported document, whose other amounts are 0.",
				"claimed":        "What it asked for, also if it is a debt that was taken over. 0 on a credit note.",
				"paid":           "The part of claimed that is neither open, credited nor written off.",
				"settled_on": "The day on which the last of it was paid, credited or written off, and not before its date. " +
					"NULL while it is open, and on credit notes and imported documents.",
			}},
		{name: "payments", changes: paymentChanges(), blank: "payment channel",
			about: "One row for each payment or reversal. Opening balances, transfers and payouts are left out.",
			columns: comments{
				"payment":    "The payment's id, also on its reversal. NULL if it was imported.",
				"kind":       "payment or reversal.",
				"day":        "The day of booked_at in UTC.",
				"booked_at":  "When it was booked.",
				"channel":    "The channel that reported it, or manual. NULL if it was imported.",
				"amount":     "The money received. A reversal is negative.",
				"report_day": "The day on which the reports count it: its value date, or else the local day of booked_at.",
			}},
		{name: "hotspot_payments", about: "One row for each payment for hotspot cards, which have no customer.",
			columns: comments{
				"day":    "The day on which the reports count it.",
				"region": "The cards' region.",
				"amount": "The money received, with tax. A refund is negative.",
			}},
		{name: "promotion_costs", about: "One row for each day, service and promotion.",
			columns: comments{
				"day":       "The day on which the reports count it.",
				"promotion": "The promotion's id.",
				"discount":  "Its discounts, at catalog prices.",
				"bonus":     "Its bonuses in money, less clawbacks.",
			}},
	}
}

func networkViews() []view {
	return []view{
		{name: "sessions", changes: sessionChanges(), expires: true,
			blank: "subscription account customer service end_cause",
			about: "One row for each network session. For the volume of a day or month, use traffic.",
			columns: comments{
				"day":        "The day of its start in UTC.",
				"report_day": "The day of its start in the installation's time zone.",
				"region":     "The region that recorded it.",
				"service":    "The kind of service, such as internet.",
				"started_at": "When it began.",
				"last_seen":  "The end of its last usage record.",
				"seconds":    "Its length.",
				"end_cause":  "Acct-Terminate-Cause, such as lost_carrier. NULL without a recorded end.",
			}},
		{name: "traffic", changes: trafficChanges(),
			about:   "One row for each service and day with usage. Imported usage is in sessions.",
			columns: comments{"day": "The day of the usage, in the plan's time zone.", "seconds": "The time online."}},
		{name: "lost_time",
			about: "One row for each time that a service was down in a resolved outage. Time in two outages counts once.",
			columns: comments{
				"outage":     "The outage's id.",
				"day":        "The day of started_at in the installation's time zone.",
				"region":     "The service's region at the outage.",
				"planned":    "Whether it was planned work.",
				"started_at": "When the service went down.",
				"seconds":    "How long it was down.",
			}},
	}
}

func supportViews() []view {
	return []view{
		{name: "tickets", about: "One row for each ticket, as it is now, without its texts.",
			columns: comments{
				"ticket":              "The ticket's id.",
				"day":                 "The day on which it was opened, in the installation's time zone.",
				"customer":            "The customer's id, or NULL for an unknown sender.",
				"account":             "The account's id, if the ticket names one.",
				"channel":             "agent, api, portal or email.",
				"queue":               "The id of its queue.",
				"category":            "The id of its category.",
				"priority":            "low, normal, high or urgent.",
				"state":               "Its state, such as open or closed.",
				"responded_at":        "When staff first responded.",
				"closed_at":           "When it was last closed. NULL while it is open.",
				"reopened":            "How often it was reopened.",
				"rating":              "The customer's score from 1 to 5, or NULL.",
				"response_breached":   "Whether it missed the SLA's time for a response.",
				"resolution_breached": "Whether it missed the SLA's time for a resolution.",
			}},
	}
}
