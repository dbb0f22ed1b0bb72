package moneytest

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/internal/testkit/oldisp"
)

var branchDays = flag.Int("branch-days", 110, "for how many days the prepaid branches are compared")

// prepaidBranches are three old systems that go on beside the sandbox that has taken them over.
type prepaidBranches struct {
	*customer
	old      []*oldisp.Branch
	services map[string]takenLine // by login
}

type takenLine struct{ ID, Account, Login, State string }

func (p *prepaidBranches) readServices() {
	var list struct{ Items []takenLine }
	p.get("/v1/subscriptions?limit=500", &list)
	for _, s := range list.Items {
		p.services[s.Login] = s
	}
}

// takeOver moves a branch whose package does not say how it charges, and offers a new plan that is charged alike.
func (p *prepaidBranches) takeOver(b *oldisp.Branch) {
	file := p.site.writePackage(b.Tables(oldisp.Extract{History: true, Sessions: true}))
	for _, step := range []string{
		"create %s --region main", "upload %s " + file, "map %s --grandfather", "check %s", "dry-run %s", "parallel %s",
		"wave %s --count 100",
	} {
		p.site.run(strings.Fields("ctl branch " + fmt.Sprintf(step, b.Name))...)
	}
	rules := map[oldisp.Way]string{
		oldisp.Calendar: "recurring: [{name: fee, price: 500, every: month, anchor: calendar}]",
		oldisp.Daily:    "recurring: [{name: fee, monthly_price: 500}]",
		oldisp.Debt:     "recurring: [{name: fee, price: 500, every: month, anchor: calendar}]\ninto_debt: always",
	}
	const plan = "id: new-%[1]s\nname: New %[1]s\ncurrency: EUR\nzone: UTC\nwhole_periods: true\n%[2]s\n"
	p.post("/v1/offerings", fmt.Sprintf(plan, b.Name, rules[b.Way]), nil)
	b.SellsNewest = true
}

// repeat does in Meridian what a customer has done in the old system.
func (p *prepaidBranches) repeat(b *oldisp.Branch, e oldisp.Event) {
	s := p.services[e.Account.Login]
	switch e.Kind {
	case oldisp.Pays:
		p.post("/v1/deposits", object{"account": s.Account, "amount": amount(e.Amount) * whole / 100, "method": "card"}, nil)
	case oldisp.Freezes:
		from, until := b.Today.Format(time.DateOnly), b.Today.AddDate(0, 0, 179).Format(time.DateOnly)
		p.post("/v1/subscriptions/"+s.ID+"/pauses", object{"cause": "holiday", "from": from, "until": until}, nil)
	case oldisp.Returns:
		p.post("/v1/subscriptions/"+s.ID+"/resume", object{}, nil)
	case oldisp.Orders:
		first := b.Today.AddDate(0, 1, 1-b.Today.Day()).Format(time.DateOnly)
		p.post("/v1/service-changes",
			object{"process": "plan_change", "subscription": s.ID, "offering": "new-" + b.Name, "date": first}, nil)
	}
}

// compare fails at the first day on which a line's service differs, or its balance.
func (p *prepaidBranches) compare(balances bool) {
	p.readServices()
	for _, b := range p.old {
		for _, a := range b.Accounts {
			s, day := p.services[a.Login], b.Today.Format(time.DateOnly)
			if online := s.State == "active"; online != b.Online(a) {
				p.t.Errorf("%s: %s is %s, and in the old system %+v", day, a.Login, s.State, *a)
			}
			if !balances {
				continue
			}
			if got := p.balance(s.Account); got != amount(a.Balance)*whole/100 {
				p.t.Errorf("%s: %s has %s, and in the old system %+v", day, a.Login, got, *a)
			}
		}
	}
	if p.site.must(p.err); p.t.Failed() {
		p.t.FailNow()
	}
}

// The customers pay late, freeze their lines, order other plans and have television. With the same payments, the same
// balances mean the same charges. make soak plays the whole year, and the deep suite its first months.
func TestAPrepaidBranchKeepsItsChargesAndItsDaysOnlineForAYear(t *testing.T) {
	t.Parallel()
	const accounts, daysBefore = 20, 365 + 22
	first := time.Date(2027, time.March, 1, 0, 0, 0, 0, time.UTC)
	s := newSandbox(t, first.AddDate(0, 0, daysBefore+1).Add(10*time.Hour))
	p := &prepaidBranches{customer: &customer{client: s.client(), site: s, t: t}, services: map[string]takenLine{}}
	for _, way := range []oldisp.Way{oldisp.Calendar, oldisp.Daily, oldisp.Debt} {
		p.old = append(p.old, oldisp.After(string(way), way, accounts, 7, first, daysBefore+1))
		p.takeOver(p.old[len(p.old)-1])
	}
	s.settle()
	p.compare(true)
	for range *branchDays {
		today := p.old[0].Today
		s.advance(object{"to": today.Add(12 * time.Hour).Format(time.RFC3339), "postpone_chores": true})
		happened := false
		for _, b := range p.old {
			for _, e := range b.Noon() {
				p.repeat(b, e)
				happened = true
			}
		}
		if happened {
			s.settle()
		}
		p.compare(happened || today.Day() == 1)
		for _, b := range p.old {
			b.Midnight()
		}
	}
	s.settle()
	s.wantNoWrongFees()
	s.verify()
}
