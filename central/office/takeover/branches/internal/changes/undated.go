package changes

import (
	"cmp"
	"slices"

	"meridian/internal/web"
)

// undated reports whether a kind changes the fees from a day that no package states.
func undated(kind string) bool { return kind == Plan || kind == Status || kind == Discount }

// noteUndated gives an item the past days whose fees it cannot correct. A mass change then skips it by default.
func (a *account) noteUndated(x *Item, e *entry) {
	if a.ranOut(e) {
		x.What, x.Now, x.ByHand = web.Mark("the old system had a pause or a discount that is now over"), e.Now, ""
	}
	line := a.running[e.Service]
	if line == nil || !undated(e.Kind) {
		return
	}
	if first := cmp.Or(e.After, a.day(line.CutOver)); first < a.today {
		x.MadeIn = first + " – " + a.today
	}
}

// ranOut reports whether a changed pause or discount is over in both systems before the change was applied.
func (a *account) ranOut(e *entry) bool {
	changed := undated(e.Kind) && e.Was.Text != unknown && e.Now != *e.Was
	over := e.Was.on(a.today) == Value{} && e.Now.on(a.today) == Value{}
	return changed && over && e.Now.Until > e.After && a.running[e.Service] != nil && a.value(e.Service, e.Kind).Text == ""
}

// changedBeforeEnd reports whether an ended service also has another plan or discount, which is no longer listed.
func (a *account) changedBeforeEnd(r *record, service string) bool {
	return r.ended(service, a.today) && slices.ContainsFunc([]string{Plan, Discount}, func(kind string) bool {
		e := r.find(service, kind)
		return e.Was != nil && e.Was.Text != unknown && e.Now.Text != "" && !e.Applied && !a.agrees(&e)
	})
}
