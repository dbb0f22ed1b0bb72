package rerating

import (
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// Why the ledger does not tell to the micro-unit what the corrected version would have charged.
const (
	lumped    = "a record combines several accounting requests, so its usage is assumed to be spread evenly over its time"
	contested = "concurrent sessions shared an allowance, and the ledger does not record how much each would have reserved"
)

// causeLostService is the Acct-Terminate-Cause of a session that fell silent (RFC 2866 section 5.10).
const causeLostService = 3

// doubt gathers what makes the corrections of a life an estimate. It is of the whole account: what
// one period leaves, the next one has.
type doubt struct {
	timelines bool // its region has kept some
	lumped    bool // a record seems to lack one
	beside    bool // sessions ran at once
	unheld    bool // a hold has ended with the money or by silence, or would have

	newest journal.SessionKey // whose records reach furthest,
	until  int64              // and to when, Unix seconds
}

// see takes the next record of a life; dearer says that the corrected version asks more for it.
func (d *doubt) see(x *run, r *Record, dearer bool) {
	e, u := r.Entry, r.Entry.Usage
	if u.To < x.old.ValidFrom || e.Session.NAS == journal.SoldNAS {
		return
	}
	one := int64(x.old.ProfileOf(u.Service).InterimSeconds) * 3 / 2
	if d.timelines = d.timelines || len(u.Timeline) > 0; d.timelines { // more likely a report was lost
		one *= 2
	}
	d.lumped = d.lumped || x.rated(e) && lumps(u, one)
	d.beside = d.beside || e.Session != d.newest && u.From < d.until
	d.unheld = d.unheld || dearer || r.Owed+r.Absorbed > 0 || u.TerminateCause == causeLostService
	if u.To > d.until {
		d.newest, d.until = e.Session, u.To
	}
}

// lumps tells whether a record without a timeline has usage of more seconds as one than a report would.
func lumps(u *journal.UsageRecord, report int64) bool {
	var part *journal.UsagePart
	if len(u.Parts) > 0 {
		part = &u.Parts[0]
	}
	return len(u.Timeline) == 0 && slices.ContainsFunc(replay.Reported(u, part, tariff.Seconds), func(use rating.Use) bool {
		return use.To-use.From > report
	})
}

// estimated is why the corrections of the account at hand may be off, "" where they are exact.
func (x *run) estimated() string {
	if x.plays == nil { // prices follow from quantities, or from times that the wrong version kept too
		return ""
	}
	switch d := &x.life.doubt; {
	case d.lumped:
		return lumped
	case d.beside && d.unheld && len(x.new.Allowances) > 0:
		return contested
	}
	return ""
}
