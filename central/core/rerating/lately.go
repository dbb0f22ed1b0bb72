package rerating

import (
	"cmp"
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// near tells whether two keys are of one session, whose start is told within seconds.
func near(a, b journal.SessionKey) bool {
	return a.NAS == b.NAS && a.ID == b.ID && max(a.Start-b.Start, b.Start-a.Start) <= 30
}

// lateUsed adds usage that came late to the part at hand of an account's life, behind its session:
// what the run charges of it, and what earlier ones did. It gives the record of each.
func (x *run) lateUsed(records []Record, made []Correction) map[*journal.Entry]*journal.Entry {
	out := map[*journal.Entry]*journal.Entry{}
	for i := range records {
		e := records[i].Entry
		if e.Kind != journal.KindQuarantine || !x.life.has(e) || !x.Late && !slices.ContainsFunc(made, func(c Correction) bool { return c.Place == records[i].Place }) {
			continue
		}
		var last *replay.Used
		for key, u := range x.life.last {
			if near(key, e.Session) && (last == nil || u.Order > last.Order || u.Order == last.Order && u.Entry.Cut > last.Entry.Cut) {
				last = &u
			}
		}
		if last == nil {
			continue
		}
		u, had := *last.Entry.Usage, last.Entry.Usage
		u.Number, u.Slices, u.From, u.To, u.TerminateCause = had.Number+1, nil, had.To, max(e.Usage.To, had.To), 1
		u.CumulativeIn, u.CumulativeOut, u.CumulativeSeconds = max(had.CumulativeIn, e.Usage.CumulativeIn), max(had.CumulativeOut, e.Usage.CumulativeOut), max(had.CumulativeSeconds, e.Usage.CumulativeSeconds)
		u.InOctets, u.OutOctets, u.Seconds = u.CumulativeIn-had.CumulativeIn, u.CumulativeOut-had.CumulativeOut, u.CumulativeSeconds-had.CumulativeSeconds
		if u.Seconds+int64(u.InOctets+u.OutOctets) == 0 {
			continue
		}
		u.Parts = slices.Clone(u.Parts)
		for k := range u.Parts {
			p := &u.Parts[k]
			use := rating.Use{Quantity: u.Seconds, From: u.From, To: u.To}
			if c := last.By.Plan.Component(p.Component); last.By.Plan.Unit(c) == tariff.Bytes {
				use.Quantity = int64(u.InOctets + u.OutOctets)
			}
			p.Uses, p.Slices = []rating.Use{use}, nil
		}
		again := *last.Entry
		again.At, again.Cut, again.Usage = e.At, u.Number, &u
		used := replay.Used{Entry: &again, By: x.old.parts, Order: last.Order, Late: true}
		out[e], x.life.Used = &again, append(x.life.Used, used)
		x.life.ended(used)
	}
	return out
}

// begins tells whether a session's first record is among those at hand.
func (x *run) begins(key journal.SessionKey) bool {
	return slices.ContainsFunc(x.records, func(r Record) bool {
		return r.Entry.Kind == journal.KindUsage && r.Entry.Cut == 1 && near(r.Entry.Session, key)
	})
}

// backOf prices late usage that makes its session cheaper: rec has then who bore what that was
// charged, less what corrections have changed.
func (x *run) backOf(rec *Record, cost money.Amount, made []Correction) (price money.Amount) {
	for i := range x.records {
		if r := x.withoutBonuses(x.records[i]); r.Entry.Kind == journal.KindUsage && near(r.Entry.Session, rec.Entry.Session) {
			rec.Charges, rec.Unit = append(rec.Charges, r.Charges...), cmp.Or(rec.Unit, r.Unit)
			rec.Owed, rec.Absorbed = rec.Owed+r.Owed-r.Forgiven, rec.Absorbed+r.Absorbed-r.Released
			for _, b := range r.Back {
				rec.gotBack(b)
			}
		}
	}
	rec.borne(slices.DeleteFunc(slices.Clone(made), func(c Correction) bool { return !near(c.Session, rec.Entry.Session) }))
	for _, p := range rec.Charges {
		price += p.Amount
	}
	return price + rec.Owed + rec.Absorbed + cost
}
