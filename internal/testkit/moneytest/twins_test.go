package moneytest

import (
	"fmt"
	"testing"
	"time"
)

// punctualPayer pays each invoice on its due date. Its twin has paid ample money in advance.
type punctualPayer struct {
	name       string
	line, twin *pairLine
	payments   int
}

// TestAPunctualPayerIsServedLikeOneWithAmpleMoney has a fee above the usage limit, with each cycle and payment term.
func TestAPunctualPayerIsServedLikeOneWithAmpleMoney(t *testing.T) {
	t.Parallel()
	first := dayOf(time.Date(2029, time.October, 31, 0, 0, 0, 0, time.UTC))
	w := newFeeWorld(t, first.at(9, 0))
	w.post("/v1/offerings", feePlan("home", planKinds()[0].fees(soldPrice)))
	var payers []*punctualPayer
	for _, cycle := range []string{"half_monthly", "monthly", "quarterly", "yearly"} {
		for _, term := range []int{0, 14, 30, 60} {
			payers = append(payers, newPunctualPayer(w, cycle, term))
		}
	}
	const days = 62 + 60 // until the invoice of the year is due with the longest term
	for d := first + 1; d <= first+days; {
		w.moveTo(d.at(20, 0))
		next := d.firstOfMonth() + 15 // invoices are issued on the 1st and the 16th
		if next <= d {
			next = d.firstOfMonth().plusMonths(1)
		}
		for _, p := range payers {
			p.compare()
			next = p.payWhatIsDue(next)
		}
		d = next
	}
	reports := map[string]string{}
	for _, p := range payers {
		w.must(p.twin.err)
		p.line.want("an invoice has fallen due", p.payments > 0, true)
		reports[p.name] = ""
		if p.line.err != nil {
			reports[p.name] = p.line.err.Error()
		}
	}
	wantOnlyKnownFailures(t, reports)
	w.settle()
	w.verify()
}

func newPunctualPayer(w *world, cycle string, term int) *punctualPayer {
	connect := func(role string) *pairLine {
		l := newPairLine(w, &pair{payment: "postpaid"}, fmt.Sprint(cycle, term, role), "sold")
		l.post("/v1/accounts/"+l.addHolder().account+"/billing-profile", object{"cycle": cycle, "term_days": term}, nil)
		l.service = l.confirm(l.connection("home", l.login))
		return l
	}
	p := &punctualPayer{name: fmt.Sprintf("punctual/%s/%d", cycle, term), line: connect("line"), twin: connect("twin")}
	p.twin.pay(p.twin.holder(), ampleMoney)
	return p
}

func (p *punctualPayer) compare() {
	for _, l := range []*pairLine{p.line, p.twin} {
		l.want("the line is served", l.world.admits(l.login, "secret"), true)
	}
	p.line.want("the cost against the twin's", p.line.cost(), p.twin.cost())
}

// payWhatIsDue returns the next due date, unless that is after another day.
func (p *punctualPayer) payWhatIsDue(latest day) day {
	l := p.line
	_, items := l.openItems(l.holder().account)
	for _, item := range items {
		due, err := time.Parse(time.DateOnly, item.Due)
		l.world.must(err)
		if dayOf(due) > l.today() {
			latest = min(latest, dayOf(due))
			continue
		}
		l.pay(l.holder(), item.Open)
		p.payments++
	}
	return latest
}
