// Package view shows a service's timeline in the API, the console and self-care. See docs/office/customer-care.md.
package view

import (
	"slices"
	"time"

	"meridian/central/office/kit/change"
)

// ServiceTimeline is what a service has cost, and what comes next. Amounts are at the plan's prices, so they are without
// tax only if those are.
type ServiceTimeline struct {
	Subscription string           `json:"subscription"`
	Currency     string           `json:"currency"`
	Periods      []TimelinePeriod `doc:"Oldest first. Short periods of one month and invoice line are joined." json:"periods" nullable:"false"`
	Earlier      int              `doc:"How many older periods are left out." json:"earlier,omitempty"`
	Pauses       []TimelinePause  `doc:"Past, running and scheduled." json:"pauses,omitempty"`
	Changes      []TimelineOrder  `doc:"The plan changes, bars and the end that were carried out." json:"changes,omitempty"`
	Orders       []TimelineOrder  `doc:"That are still to be carried out." json:"orders,omitempty"`
	Bills        []TimelineBill   `doc:"The next three, if each is paid on time. Usage and exit fees are not in them." json:"bills" nullable:"false"`

	NextBill *change.NextBill `doc:"Of the whole account, with unbilled charges, exit fees and tax." json:"next_bill,omitempty" needs:"money:read"`

	Corrections []TimelineCorrection `doc:"The periods and pauses include those of the subscriptions that were replaced." json:"corrections,omitempty"`
}

// TimelineCorrection is a mistake that was put right.
type TimelineCorrection struct {
	Mistake change.Mistake `enum:"sale,plan_change,pause,termination" json:"mistake"`
	At      time.Time      `json:"at"`
	By      string         `doc:"A staff user's login." json:"by,omitempty"`
}

// TimelineFee is a charge or a refund for some time.
type TimelineFee struct {
	Kind      string    `enum:"fee,one_time,refund" json:"kind"`
	Offering  string    `json:"offering"`
	Version   uint32    `json:"version"`
	Plan      string    `doc:"The plan's name." json:"plan"`
	Component string    `doc:"The fee's name, unless it is the plan's only one." json:"component,omitempty"`
	From      time.Time `json:"from"`
	Until     time.Time `doc:"The first instant after it." json:"until"`
	Amount    string    `doc:"What the account is charged. Negative for a refund." json:"amount,omitempty" needs:"money:read"`
	Discount  string    `doc:"Already deducted from the amount." json:"discount,omitempty" needs:"money:read"`
	Counted   string    `doc:"Paid by unused days of an earlier plan, and already deducted." json:"counted,omitempty" needs:"money:read"`
}

// TimelinePeriod is a time that has been charged.
type TimelinePeriod struct {
	TimelineFee
	PaidBy   string             `enum:"account,previous_holder,previous_system" json:"paid_by"`
	Lines    []TimelineDocument `doc:"Its invoice lines. Absent until it is invoiced." json:"lines,omitempty" needs:"invoices:read"`
	Returned []TimelineReturn   `doc:"The days that were given back." json:"returned,omitempty"`
}

// TimelineDocument is an invoice or a credit note, or a line of one.
type TimelineDocument struct {
	Invoice  string `json:"invoice"`
	Number   string `json:"number"`
	Line     int    `json:"line,omitempty"`
	Customer string `doc:"Who has received it." json:"customer"`
}

// TimelineReturn is value that was taken off a period.
type TimelineReturn struct {
	Kind   string             `doc:"Carried value pays for the next plan." enum:"refunded,carried,credited,outage" json:"kind"`
	From   time.Time          `json:"from"`
	Until  time.Time          `json:"until"`
	Amount string             `json:"amount,omitempty" needs:"money:read"`
	Notes  []TimelineDocument `doc:"The credit note, once it is issued." json:"notes,omitempty" needs:"invoices:read"`
}

// TimelinePause is a time without service and fees.
type TimelinePause struct {
	From  time.Time `json:"from"`
	Until time.Time `doc:"Absent if it has no planned end." json:"until,omitzero"`
	TimelineOrigin
}

// TimelineOrigin says why a service was changed, and by whom.
type TimelineOrigin struct {
	Cause  string `doc:"Such as customer, operator, collections or takeover. Absent for a direct order." json:"cause,omitempty"`
	Author string `doc:"A staff user's login, or self-care. Absent if Meridian acted by itself." json:"author,omitempty"`
}

// TimelineOrder is an order that was carried out, or waits for its date or its region.
type TimelineOrder struct {
	Action     string    `enum:"change_offering,terminate,bar,unbar" json:"action"`
	At         time.Time `json:"at"`
	Plan       string    `doc:"The name of the new plan, or of the one that ends." json:"plan"`
	SalesOrder string    `json:"sales_order,omitempty"`
	TimelineOrigin
}

// TimelineBill is all that will be charged and refunded at one instant.
type TimelineBill struct {
	At    time.Time     `json:"at"`
	Total string        `json:"total,omitempty" needs:"money:read"`
	Lines []TimelineFee `json:"lines"`
}

// eachDocuments calls a function for every list of documents.
func (t *ServiceTimeline) eachDocuments(do func(*[]TimelineDocument)) {
	for i := range t.Periods {
		p := &t.Periods[i]
		do(&p.Lines)
		for k := range p.Returned {
			do(&p.Returned[k].Notes)
		}
	}
}

// ForCustomer removes what self-care does not show: the ids of orders, the logins of staff, and the documents of anyone but some customers.
func (t *ServiceTimeline) ForCustomer(own []string) {
	t.eachDocuments(func(list *[]TimelineDocument) {
		*list = slices.DeleteFunc(*list, func(d TimelineDocument) bool { return !slices.Contains(own, d.Customer) })
	})
	for _, list := range [][]TimelineOrder{t.Changes, t.Orders} {
		for i := range list {
			list[i].SalesOrder, list[i].Author = "", ""
		}
	}
	for i := range t.Pauses {
		t.Pauses[i].Author = ""
	}
	for i := range t.Corrections {
		t.Corrections[i].By = ""
	}
}
