package journal

import (
	"strconv"
	"strings"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// UsagePart is what one usage component came to in a cut: from Before, by the
// reports in Uses, to the Slices. With the offering's plan it can be rated again,
// by the same prices or by others, without anything else of the session.
type UsagePart struct {
	Component string // usage component of the offering, or see Seller
	Zone      string // of the destination, "" = none
	Start     int64  // Unix seconds: rating.Context.Start
	Period    int64  // start of the period over which it is counted, Unix seconds; 0 = counted by session

	Before rating.Tally // at the beginning of the cut
	Draws  []Draw       // then: what allowances with a factor had paid, in the order of their first payment

	Uses   []rating.Use // reports, in order
	Slices []PaidSlice  // in the order in which they were rated; equal neighbours are one. What promotions took stands before
}

// Seller reads the name of a part that has the rated_by prices of another version's pack: offering@version/component.
// It is not ok for a component of the record's own version, whose name has neither sign.
func Seller(part string) (offering string, version uint32, component string, ok bool) {
	slash := strings.LastIndexByte(part, '/')
	at := strings.LastIndexByte(part[:max(slash, 0)], '@')
	if at < 0 {
		return "", 0, "", false
	}
	n, err := strconv.ParseUint(part[at+1:slash], 10, 32)
	return part[:at], uint32(n), part[slash+1:], err == nil
}

// PricedBy returns the version and the component whose prices one of the record's parts has.
func (u *UsageRecord) PricedBy(p *UsagePart) (offering string, version uint32, component string) {
	if offering, version, component, ok := Seller(p.Component); ok {
		return offering, version, component
	}
	return u.Offering, u.OfferingVersion, p.Component
}

// Off parts what promotions took off the price from what was priced: Rule is a promotion's
// id, and Charged its percentage.
func (p *UsagePart) Off() (off, priced []PaidSlice) { return PartOff(p.Slices) }

// PartOff does so for a part's slices.
func PartOff(slices []PaidSlice) (off, priced []PaidSlice) {
	n := 0
	for n < len(slices) && slices[n].Kind == rating.KindOff {
		n++
	}
	return slices[:n:n], slices[n:]
}

// SumOf is what slices come to in money.
func SumOf(slices []PaidSlice) (sum money.Amount) {
	for i := range slices {
		sum += slices[i].Amount
	}
	return sum
}

// Draw is what a bucket has paid of a session: counts of usage, and counts of its
// own that were taken for them.
type Draw struct {
	Bucket string `json:"Bucket"`
	Counts int64  `json:"Counts"`
	Taken  int64  `json:"Taken"`
}

// PaidSlice is a priced piece of usage and what paid for it. Of what money pays for
// (Bucket "") the charges of the cut name the buckets.
type PaidSlice struct {
	Rule     string
	Kind     rating.Kind
	Quantity int64        // counts of usage
	Charged  int64        // counts in whole steps
	Amount   money.Amount // negative where a volume tier made usage cheaper
	Bucket   string       // allowance that paid
}

// Components gives the record's rating by component, whichever form it has. The
// component's name of a record without parts is that of the slices' rule: "".
func (u *UsageRecord) Components() []UsagePart {
	if len(u.Parts) > 0 || len(u.Slices) == 0 && u.Before == (rating.State{}) {
		return u.Parts
	}
	p := UsagePart{Before: rating.Tally{State: u.Before}}
	for _, x := range u.Slices {
		p.Slices = append(p.Slices, PaidSlice{Rule: x.Rule, Kind: rating.KindUsage, Quantity: x.Quantity, Charged: x.Quantity, Amount: x.Amount})
	}
	return []UsagePart{p}
}

func appendUsageParts(w *canon.Writer, parts []UsagePart) {
	w.Uvarint(uint64(len(parts)))
	for i := range parts {
		p := &parts[i]
		w.String(p.Component)
		w.String(p.Zone)
		w.Varint(p.Start)
		w.Varint(p.Period)
		AppendTally(w, &p.Before)
		AppendDraws(w, p.Draws)
		AppendUses(w, p.Uses)
		AppendPaid(w, p.Slices)
	}
}

func readUsageParts(r *canon.Reader) []UsagePart {
	n := r.Count(23)
	if n == 0 {
		r.Fail("a usage record of this format has parts")
		return nil
	}
	parts := make([]UsagePart, n)
	for i := range parts {
		p := &parts[i]
		p.Component, p.Zone, p.Start, p.Period = r.String(), r.String(), r.Varint(), r.Varint()
		p.Before, p.Draws, p.Uses, p.Slices = ReadTally(r), ReadDraws(r), ReadUses(r), ReadPaid(r)
	}
	return parts
}

// SoldNAS stands where a session has its NAS, of what was sold in one report: events and
// turbo time. No registered NAS has this id: a slash is in none.
const SoldNAS = "/events"

// AppendTally writes a rating tally canonically.
func AppendTally(w *canon.Writer, t *rating.Tally) {
	AppendState(w, t.State)
	for _, v := range [...]int64{t.Free, t.Lost, t.Covered, t.Base, t.FlatTo, t.Events, int64(t.Whole), int64(t.Done), int64(t.TopUp), int64(t.Rule)} {
		w.Varint(v)
	}
	w.Uvarint(t.Rem)
	w.Uvarint(t.DoneRem)
	w.Bool(t.Started)
	var flags byte
	if t.HasUsage {
		flags |= tallyHasUsage
	}
	more := [...]int64{t.From, int64(t.Stands), int64(t.Floor)}
	if more != [3]int64{} {
		flags |= tallyGoesOn
	}
	w.Byte(flags)
	if flags&tallyGoesOn != 0 {
		for _, v := range more {
			w.Varint(v)
		}
	}
}

// Flags of a tally's last octet. One that goes on from another version's has three more
// numbers behind it, not all of them zero.
const (
	tallyHasUsage = 1 << iota
	tallyGoesOn
)

// ReadTally reads what AppendTally wrote.
func ReadTally(r *canon.Reader) rating.Tally {
	t := rating.Tally{State: ReadState(r)}
	for _, p := range [...]*int64{&t.Free, &t.Lost, &t.Covered, &t.Base, &t.FlatTo, &t.Events} {
		*p = r.Varint()
	}
	t.Whole, t.Done, t.TopUp = money.Amount(r.Varint()), money.Amount(r.Varint()), money.Amount(r.Varint())
	rule := r.Varint()
	if t.Rule = int32(rule); int64(t.Rule) != rule {
		r.Fail("rule %d is past 32 bits", rule)
	}
	t.Rem, t.DoneRem = r.Uvarint(), r.Uvarint()
	t.Started = r.Bool()
	flags := r.Byte()
	t.HasUsage = flags&tallyHasUsage != 0
	if flags&tallyGoesOn != 0 {
		t.From, t.Stands, t.Floor = r.Varint(), money.Amount(r.Varint()), money.Amount(r.Varint())
		if t.From == 0 && t.Stands == 0 && t.Floor == 0 {
			r.Fail("a tally that goes on says nothing of it")
		}
	}
	if flags > tallyHasUsage|tallyGoesOn {
		r.Fail("flags of a tally are %d", flags)
	}
	return t
}

// AppendDraws writes draws canonically.
func AppendDraws(w *canon.Writer, draws []Draw) {
	w.Uvarint(uint64(len(draws)))
	for _, d := range draws {
		w.String(d.Bucket)
		w.Varint(d.Counts)
		w.Varint(d.Taken)
	}
}

// ReadDraws reads what AppendDraws wrote.
func ReadDraws(r *canon.Reader) []Draw {
	n := r.Count(3)
	if n == 0 {
		return nil
	}
	out := make([]Draw, n)
	for i := range out {
		out[i] = Draw{Bucket: r.String(), Counts: r.Varint(), Taken: r.Varint()}
	}
	return out
}

// AppendUses writes pieces of usage canonically.
func AppendUses(w *canon.Writer, uses []rating.Use) {
	w.Uvarint(uint64(len(uses)))
	for _, u := range uses {
		for _, v := range [...]int64{u.Quantity, u.From, u.To, u.Weight} {
			w.Varint(v)
		}
		w.Bool(u.New)
	}
}

// ReadUses reads what AppendUses wrote.
func ReadUses(r *canon.Reader) []rating.Use {
	n := r.Count(5)
	if n == 0 {
		return nil
	}
	out := make([]rating.Use, n)
	for i := range out {
		out[i] = rating.Use{Quantity: r.Varint(), From: r.Varint(), To: r.Varint(), Weight: r.Varint(), New: r.Bool()}
	}
	return out
}

// AppendPaid writes paid slices canonically.
func AppendPaid(w *canon.Writer, slices []PaidSlice) {
	w.Uvarint(uint64(len(slices)))
	for i := range slices {
		s := &slices[i]
		w.String(s.Rule)
		w.Byte(byte(s.Kind))
		w.Varint(s.Quantity)
		w.Varint(s.Charged)
		w.Varint(int64(s.Amount))
		w.String(s.Bucket)
	}
}

// ReadPaid reads what AppendPaid wrote.
func ReadPaid(r *canon.Reader) []PaidSlice {
	n := r.Count(6)
	if n == 0 {
		return nil
	}
	out := make([]PaidSlice, n)
	for i := range out {
		s := &out[i]
		s.Rule = r.String()
		if s.Kind = rating.Kind(r.Byte()); s.Kind > rating.KindOff {
			r.Fail("slice kind %d is not known", s.Kind)
		}
		s.Quantity, s.Charged, s.Amount, s.Bucket = r.Varint(), r.Varint(), money.Amount(r.Varint()), r.String()
	}
	return out
}
