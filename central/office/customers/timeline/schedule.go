package timeline

import (
	"cmp"
	"slices"

	"meridian/central/core/accounts"
	coreorders "meridian/central/core/orders"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Order is a plan change, a termination, a bar or an unbar that is still to be carried out.
type Order struct {
	ID        string
	At        int64 // Unix seconds
	Action    feed.Action
	Offering  string // of a plan change
	Promotion string // that comes with it

	Sales   bool // it is a sales order that the centre still keeps; otherwise its region has it
	Imposed bool // the operator has decided it, so it gives way to any other change
	AddOn   bool // it is the end of an add-on with its plan

	sparesDiscounts bool // it is cancelled if it would end a discount that its notice did not name
}

func (o Order) leavesPlan() bool {
	return o.Action == feed.ActionChange || o.Action == feed.ActionTerminate
}

// Schedule is a running service with its plans and everything that is ordered for it.
type Schedule struct {
	accounts.Subscription
	Catalog    *Catalog
	Discounts  []contract.Discount // personal ones
	OpenOrders []coreorders.Order  // of every kind, as its region has them
	LivePauses []coreorders.Pause  // as they were ordered

	now     int64
	before  rating.Before    // the old rules that its region applies
	bought  uint32           // the version of its plan
	changed int64            // when it last changed its plan, in Unix microseconds; 0 = never
	lapsed  bool             // its region has reported an unpaid fee
	stopped int64            // since when it is barred or lapsed, in Unix seconds; 0 = it is not
	orders  []Order          // by time
	pauses  []contract.Pause // running or scheduled
	account *group           // all running services of its account
	used    *contract.State  // see promotionsUsed; nil unless its plan limits the account
}

// Held returns the version of its plan that the service has now.
func (s *Schedule) Held() *tariff.Offering {
	return tariff.Held(s.Catalog.versions[s.Offering], s.bought, s.now)
}

// Tenure is the time that a service spends on one plan, in Unix seconds. Until is 0 if it has no end.
type Tenure struct {
	Offering    string
	Bought      uint32 // the version; 0 if the service has yet to join
	From, Until int64
}

// Covers reports whether an instant lies in the tenure.
func (t Tenure) Covers(at int64) bool { return t.From <= at && (t.Until == 0 || at < t.Until) }

// Version returns which of the plan's versions applies at an instant.
func (t Tenure) Version(versions []*tariff.Offering, at int64) *tariff.Offering {
	return tariff.Held(versions, cmp.Or(t.Bought, tariff.OnSale(versions, t.From).Version), at)
}

// Tenures returns the service's present plan, and those that it will change to.
func (s *Schedule) Tenures() []Tenure {
	orders, _ := s.Ahead()
	return s.tenures(orders)
}

func (s *Schedule) tenures(orders []Order) []Tenure {
	list := []Tenure{{Offering: s.Offering, Bought: s.bought, From: s.now}}
	for _, o := range orders {
		if !o.leavesPlan() {
			continue
		}
		list[len(list)-1].Until = o.At
		if o.Action == feed.ActionTerminate {
			break
		}
		list = append(list, Tenure{Offering: o.Offering, From: o.At})
	}
	return list
}

// Versions returns every version that the service has now or will have, of any plan.
func (s *Schedule) Versions() (list []*tariff.Offering) {
	for _, t := range s.Tenures() {
		versions := s.Catalog.versions[t.Offering]
		for _, at := range append([]int64{t.From}, tariff.Turns(versions)...) {
			if t.Covers(at) {
				list = append(list, t.Version(versions, at))
			}
		}
	}
	return slices.Compact(list)
}

// at describes the service at an instant by its own orders. It is not ok after its end.
func (s *Schedule) at(at int64) (_ addon.Service, ok bool) {
	barred := s.Barred
	for _, o := range s.orders {
		if o.At <= at && !o.leavesPlan() {
			barred = o.Action == feed.ActionBar
		}
	}
	paused := slices.ContainsFunc(s.pauses, func(p contract.Pause) bool { return p.Covers(at) })
	for _, t := range s.tenures(s.orders) {
		if t.Covers(at) {
			o := t.Version(s.Catalog.versions[t.Offering], at)
			ordered := barred || paused
			return addon.Service{ID: s.ID, Offering: o, Stopped: ordered || s.lapsed, Unpaid: s.lapsed && !ordered}, true
		}
	}
	return addon.Service{}, false
}

// stoppedSince returns since when the service is barred, unpaid or paused. It is now if it runs.
func (s *Schedule) stoppedSince() int64 {
	since := cmp.Or(s.stopped, s.now)
	for _, p := range s.pauses {
		since = min(since, p.From)
	}
	return min(since, s.now)
}

// anyVersion reports whether a test holds for any version of the service's present or ordered plans.
func (s *Schedule) anyVersion(test func(*tariff.Offering) bool) bool {
	return slices.ContainsFunc(s.tenures(s.orders), func(t Tenure) bool {
		return slices.ContainsFunc(s.Catalog.versions[t.Offering], test)
	})
}

// Ahead returns the service's orders by time, and its running and scheduled pauses. An add-on also pauses and ends
// with its plans.
func (s *Schedule) Ahead() (orders []Order, pauses []contract.Pause) {
	if !s.anyVersion(func(o *tariff.Offering) bool { return o.IsAddOn() }) {
		return s.orders, s.pauses
	}
	f := s.account.with(s).fates()[s.ID]
	orders = s.orders
	if _, wouldRun := s.at(f.leaves); f.leaves != 0 && wouldRun {
		orders = withOrder(orders, Order{At: f.leaves, Action: feed.ActionTerminate, AddOn: true})
	}
	return orders, slices.Concat(s.pauses, f.pauses)
}

// withOrder returns a copy of a list with one more order, after the others of its instant.
func withOrder(orders []Order, o Order) []Order {
	orders = append(slices.Clone(orders), o)
	slices.SortStableFunc(orders, func(a, b Order) int { return cmp.Compare(a.At, b.At) })
	return orders
}

// Scheduled reports whether an order or a pause lies ahead.
func (s *Schedule) Scheduled() bool {
	orders, pauses := s.Ahead()
	return len(orders)+len(pauses) > 0
}
