package changes

import (
	"cmp"
	"strings"
	"time"

	"meridian/central/office/sales/mass"
	"meridian/internal/web"
)

// Item is an open change, or a bar, with what to do about it.
type Item struct {
	mass.Task
	Fact
	Source string // the old account id
}

// View returns the item as lists show it.
func (x Item) View() MovedChange {
	out := MovedChange{Kind: x.Kind, Source: x.Source, Customer: x.Customer, Account: x.Account, Subscription: x.Subscription,
		Message: x.What, ByHand: x.ByHand != "", Remedy: cmp.Or(x.ByHand, x.Warning, x.Lateness(), web.Mark("apply it as a mass change"))}
	if !personal(x.Kind) {
		out.Value, out.Until = x.Now.Text, x.Now.Until
	}
	return out
}

// words has the message of each kind, and the remedy of those that no mass change applies.
var words = map[string]struct{ what, byHand string }{
	End:      {what: web.Mark("the customer has given notice in the old system")},
	Plan:     {what: web.Mark("the old system has another plan or price")},
	Status:   {what: web.Mark("the service is active again in the old system")},
	Discount: {what: web.Mark("the old system has another discount")},
	NextPlan: {what: web.Mark("the old system has another next plan")},
	Credit:   {what: web.Mark("the old system has another credit limit")},

	Term:      {web.Mark("the old system has another minimum term"), web.Mark("sign the new term in an order, or waive the exit fee")},
	DaysToPay: {web.Mark("the old system has other days to pay"), web.Mark("set the days to pay in the account's billing profile")},
	Password:  {web.Mark("the old system has another password"), web.Mark("set the service's password on the customer's page")},
	IPAddress: {web.Mark("the old system has another fixed address"), web.Mark("set the service's fixed address on the customer's page")},
	Name:      {web.Mark("the old system has another name"), web.Mark("edit the customer's details")},
	Address:   {web.Mark("the old system has another postal address"), web.Mark("edit the customer's details")},
	Contacts:  {web.Mark("the old system has other contacts"), web.Mark("edit the customer's details")},

	Cashback:  {web.Mark("the old system has another cashback"), web.Mark("end the cashback on the customer's page, or give a discount instead")},
	Language:  {web.Mark("the old system has another language"), web.Mark("edit the customer's details")},
	Equipment: {web.Mark("the old system has other rented equipment"), web.Mark("hand over or take back the item on the customer's page")},

	NewService: {web.Mark("the old system has a new service"), web.Mark("connect the service on the customer's page, with its login and first day")},
}

func (a *account) newItem(e *entry) Item {
	x := Item{Fact: e.Fact, Source: a.Source, Task: mass.Task{Key: e.key(a.ID), Customer: a.Customer, Account: a.ID,
		Currency: a.Currency, What: words[e.Kind].what, ByHand: words[e.Kind].byHand}}
	x.Now = x.Now.on(a.today)
	if l := a.running[e.Service]; l != nil {
		x.Subscription, x.Region, x.Offering = l.ID, l.Home, l.Offering
	}
	return x
}

// item decides what to do about an open change.
func (a *account) item(r *record, e *entry) Item {
	x, here := a.newItem(e), a.value(e.Service, e.Kind)
	switch e.Kind {
	case End:
		a.planEnd(&x)
		if a.changedBeforeEnd(r, e.Service) {
			x.Warning = web.Mark("its plan or discount changed before the end, so include rows with a warning, and correct its last fee")
		}
	case Status:
		x.planStatus(here)
	case Credit:
		x.planCredit()
	case Plan:
		a.planChange(&x, r)
	case NextPlan:
		a.planNext(&x, r)
	case Discount:
		x.planDiscount(here, a.running[e.Service].Held().Grandfathered)
		if r.find(e.Service, Plan).Was != nil { // a discount belongs to one plan
			x.ByHand = web.Mark("apply the plan change first, and then give the discount on the customer's page")
		}
	}
	a.noteUndated(&x, e)
	switch {
	case e.Kind == NewService, e.Kind == End && x.Subscription == "":
	case a.commands[e.Command] == dropped:
		x.ByHand = web.Mark("its order has failed or was cancelled, so check that order, and correct the system that is wrong")
	case e.Was.Text == unknown:
		x.ByHand = web.Mark("no earlier extract is recorded, so check which system is right, and correct the other")
	case !personal(e.Kind) && x.ByHand == "" && !a.has(e, e.Was.on(a.today)):
		x.ByHand = web.Mark("it has changed in Meridian too, so check which system is right, and correct the other")
	}
	return x
}

func (x *Item) add(step mass.MassTerms) { x.Steps = append(x.Steps, step) }

func (a *account) planChange(x *Item, r *record) {
	switch {
	case x.Now.Text == x.PlanKey:
		x.ByHand = web.Mark("map the new plan, and repeat the dry run")
	case r.find(x.Service, End).Now.Text != "": // a scheduled plan change would keep the termination out
		x.ByHand = web.Mark("the service also ends, so adjust the balance by hand for its days on the new plan")
	default:
		x.add(mass.MassTerms{Action: "change_plan", Offering: x.Now.Text})
	}
	if r.find(x.Service, Discount).Now.on(a.today).Text != "" || a.value(x.Service, Discount).Text != "" {
		x.Warning = web.Mark("the discount ends with the old plan, so include rows with a warning, and then give it again and credit what it has missed")
	}
}

func (a *account) planEnd(x *Item) {
	l, last := a.running[x.Service], x.Now.Text
	switch {
	case x.Missing:
		x.What = web.Mark("the extract no longer has the service")
		x.Warning = web.Mark("check that the extract is complete, and include rows with a warning")
	case last == "":
		x.What = web.Mark("the notice was withdrawn in the old system")
	case last <= a.today:
		x.What = web.Mark("the service has ended in the old system")
	}
	outlasts := func(unix int64) bool { return unix != 0 && (last == "" || last > a.day(unix)) }
	switch {
	case l == nil, !l.end.Sales && !l.end.AddOn && outlasts(l.end.At):
		x.ByHand = web.Mark("its end cannot be taken back, so connect the service again after it")
		return
	case outlasts(l.endBar):
		x.ByHand = web.Mark("a bar ends the service, so lift it once it has begun")
		return
	case l.end.Sales:
		x.Cancel = l.end.ID
	}
	if last == "" {
		return
	}
	if !x.Closed && (HasExpiries(a.System) || len(l.Held().Recurring) == 0) {
		x.Warning = web.Mark("the date may be an expiry that staff extend, so check it, and include rows with a warning")
	}
	if earliest := max(a.earliest, Day(time.UnixMicro(l.CreatedAt), a.now)); last < earliest {
		last = earliest
		if !l.Barred {
			x.Warning = cmp.Or(x.Warning, web.Mark("the end cannot be dated back so far, so include rows with a warning, and credit the rest by hand"))
		}
	}
	x.add(mass.MassTerms{Action: "terminate", When: last, Cause: "other", Force: true}) // a term does not prevent a notice
}

// planStatus begins the new stop before it ends the old one, so that no day between them is served or charged.
func (x *Item) planStatus(here Value) {
	switch x.Now.Text {
	case Blocked:
		x.What = web.Mark("the service is blocked in the old system")
		x.add(mass.MassTerms{Action: "bar"})
	case Paused:
		x.What = web.Mark("the service is paused in the old system")
		x.add(mass.MassTerms{Action: "pause", Until: x.Now.Until})
	}
	switch here.Text {
	case x.Now.Text:
		x.ByHand = web.Mark("the pause has another end, so change it on the customer's page")
	case Blocked:
		x.add(mass.MassTerms{Action: "unbar"})
	case Paused:
		x.add(mass.MassTerms{Action: "resume"})
	}
}

func (x *Item) planCredit() {
	switch x.Now.Text {
	case "":
		x.ByHand = web.Mark("make the account prepaid on the customer's page")
	case Unlimited:
		x.add(mass.MassTerms{Action: mass.CreditLimit, Kind: "usage"})
	default:
		x.add(mass.MassTerms{Action: mass.CreditLimit, Amount: x.Now.Text})
	}
}

// planDiscount applies an amount only to the old plan's own price, because another may have another period or tax basis.
func (x *Item) planDiscount(here Value, oldPrice bool) {
	if here.Text != "" {
		x.add(mass.MassTerms{Action: "end_discount"})
	}
	until, _ := time.Parse(time.DateOnly, x.Now.Until) // zero if it has no end
	last := until.AddDate(0, 0, -1).Format(time.DateOnly)
	switch percent, isPercent := strings.CutSuffix(x.Now.Text, "%"); {
	case x.Now.Text == "":
	case until.IsZero(), strings.Contains(x.Now.Text, " "), !isPercent && !oldPrice:
		x.ByHand = web.Mark("give the discount on the customer's page")
	case isPercent:
		x.add(mass.MassTerms{Action: "discount", Percent: percent, Until: last})
	default:
		x.add(mass.MassTerms{Action: "discount", Amount: x.Now.Text, Until: last})
	}
}
