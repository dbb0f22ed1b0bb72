package moneytest

import "time"

// timelineFee is a period of the timeline API, or a line of a coming bill.
type timelineFee struct {
	From, Until               time.Time
	Amount, Discount, Counted amount
	PaidBy                    string `json:"paid_by"`
	Returned                  []struct {
		Kind        string
		From, Until time.Time
		Amount      amount
		Notes       []struct{}
	}
}

type serviceTimeline struct {
	Periods []timelineFee
	Bills   []struct{ Lines []timelineFee }
}

// customerFigures is a row of the report on deferred or on recurring revenue.
type customerFigures struct {
	Customer                     string
	Deferred, Closing, Discounts amount
}

func (t *pairTable) figuresByCustomer(report string) map[string]customerFigures {
	var result struct{ Items []customerFigures }
	c := t.client()
	c.get("/v1/reports/"+report+"?by=customer&limit=1000&from="+august.String()+"&through="+dayOf(t.now).String(), &result)
	t.must(c.err)
	out := map[string]customerFigures{}
	for _, row := range result.Items {
		out[row.Customer] = row
	}
	return out
}

// compareWithTimelines checks the deferred and the recurring revenue of the running lines that have no add-on.
func (t *pairTable) compareWithTimelines() {
	deferred, recurring := t.figuresByCustomer("deferred-revenue"), t.figuresByCustomer("recurring-revenue")
	t.each(func(p *pair) {
		l := p.line
		if l.ended || len(l.stops) > 0 || p.has("add-on") {
			return
		}
		var shown serviceTimeline
		l.get("/v1/subscriptions/"+l.service+"/timeline?periods=100", &shown)
		if unearned, known := shown.unearnedAfter(l.today()); known {
			l.wantWithoutTax("deferred revenue", deferred[l.holder().customer].Deferred, unearned, 3)
		}
		// After a move, the report keeps the old price until the new plan's first fee.
		movedUnbilled := p.has("move") && p.offer == "grandfathered" && (p.kind.name == "arrears" || p.has("version"))
		if l.waiting == nil && !movedUnbilled { // the report rounds the tax of a daily fee, and then multiplies it
			row := recurring[l.holder().customer]
			l.wantWithoutTax("recurring revenue", row.Closing+row.Discounts, shown.monthlyPrice(p.kind.name), 16)
		}
	})
}

func (l *pairLine) wantWithoutTax(what string, got, gross, slackCents amount) {
	if net := gross * 100 / 119; max(got-net, net-got) > slackCents*whole/100 {
		l.failf("%s is %s in the report, and %s by the timeline", what, got, net)
	}
}

// monthlyPrice is the list price of the last coming bill, for a month.
func (s serviceTimeline) monthlyPrice(kind string) (price amount) {
	if len(s.Bills) == 0 {
		return 0
	}
	for _, f := range s.Bills[len(s.Bills)-1].Lines {
		price += f.Amount + f.Discount + f.Counted
	}
	if days := map[string]amount{"daily": 1, "30days": 30, "yearly": 365}[kind]; days > 0 {
		return price * 365 / 12 / days
	}
	return price
}

// unearnedAfter adds up what is paid for later days. That is not known if days that were paid elsewhere were carried
// over, because the API does not say which fees they have paid.
func (s serviceTimeline) unearnedAfter(today day) (sum amount, known bool) {
	later := func(value amount, from, until time.Time) amount {
		from, until = from.In(berlin()), until.In(berlin())
		days := max(dayOf(until)-dayOf(from), 1)
		return value * amount(min(max(dayOf(until)-today-1, 0), days)) / amount(days)
	}
	for _, p := range s.Periods {
		running := later(p.Amount+p.Counted, p.From, p.Until)
		for _, r := range p.Returned {
			switch {
			case r.Kind == "carried" && p.PaidBy != "account":
				return 0, false
			case r.Kind == "carried" && r.Until.Before(p.Until): // paused days, after which the period goes on
				sum += r.Amount
			case r.Kind == "refunded" && r.Until.Before(p.Until):
			case r.Kind == "carried":
				sum += r.Amount
				running = 0
			case r.Kind == "refunded":
				running = 0
			case len(r.Notes) > 0:
				running -= later(r.Amount, r.From, r.Until)
			}
		}
		sum += max(running, 0) - p.Counted
	}
	return sum, true
}
