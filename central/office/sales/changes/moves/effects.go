package moves

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/tariff"
)

// Effects is what a move changes for the customer besides the price. The notice names each of them.
type Effects struct {
	Down, Up  int64    // the new speeds in bit/s, if they are lower
	Discount  bool     // a personal discount ends early
	AddOns    []string // the plans' names of the add-ons that end
	Detached  bool     // an add-on becomes a service of its own
	InAdvance bool     // fees in arrears give way to fees in advance
}

// Slower reports whether the speed falls in either direction.
func (e Effects) Slower() bool { return e.Down != 0 || e.Up != 0 }

// Data describes the effects for an event. It is empty if there are none.
func (e Effects) Data() map[string]string {
	data := map[string]string{}
	for name, speed := range map[string]int64{"down_bps": e.Down, "up_bps": e.Up} {
		if speed != 0 {
			data[name] = strconv.FormatInt(speed, 10)
		}
	}
	for name, set := range map[string]bool{"discount_ends": e.Discount, "detached": e.Detached, "in_advance": e.InAdvance} {
		if set {
			data[name] = "true"
		}
	}
	if len(e.AddOns) > 0 {
		data["add_ons"] = strings.Join(e.AddOns, ", ")
	}
	return data
}

// NoticeData is the data that every event has which announces a move.
func (r *Result) NoticeData(target string) map[string]string {
	data := r.Effects.Data()
	data["offering"], data["from"] = target, r.At.Format(time.DateOnly)
	if !r.LeaveBefore.IsZero() {
		data["leave_by"] = r.LeaveBefore.Add(-time.Second).In(r.At.Location()).Format(time.DateOnly)
	}
	return data
}

// Effects compares the service before and after the move.
func (a *Arrival) Effects() (e Effects) {
	from, to := a.held(), a.Target()
	if SpeedFalls(from.Profile.DownBps, to.Profile.DownBps) {
		e.Down = to.Profile.DownBps
	}
	if SpeedFalls(from.Profile.UpBps, to.Profile.UpBps) {
		e.Up = to.Profile.UpBps
	}
	e.Discount = a.EndsDiscount()
	for _, d := range addon.Ending(a.account, addon.Replace(a.account, a.line.ID, to)) {
		i := slices.IndexFunc(a.account, func(s addon.Service) bool { return s.ID == d.ID })
		e.AddOns = append(e.AddOns, a.account[i].Offering.Name)
	}
	e.Detached = from.IsAddOn() && !to.IsAddOn()
	e.InAdvance = inArrears(from) && !inArrears(to) && len(to.Recurring) > 0
	return e
}

func inArrears(o *tariff.Offering) bool {
	return slices.ContainsFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Due == tariff.Arrears })
}
