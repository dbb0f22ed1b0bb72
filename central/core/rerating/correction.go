package rerating

import (
	"fmt"
	"slices"

	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
)

// Policy says what becomes of usage that was charged too little.
type Policy string

// Undercharge is owed by the subscriber, a receivable, or waived.
const (
	Owe   Policy = "receivable"
	Waive Policy = "waive"
)

// Refund is money given back to a bucket.
type Refund struct {
	Bucket string       `json:"bucket"`
	Amount money.Amount `json:"amount_micro"`
}

// Correction is what became of one record by one version, for ever. Price is what
// the record comes to by that version; the rest is how it differs from what the
// subscriber had borne until then.
type Correction struct {
	Account      string
	Place        ledger.Place // of the usage record that it corrects; of a period without any, Region is what its fee would name
	Session      journal.SessionKey
	Subscription string
	Offering     string
	Version      uint32 // that it was priced by now
	Run          string
	At           int64 // Unix microseconds
	Unit         journal.Unit
	Price        money.Amount
	Refunds      []Refund          // given back to buckets
	Owed         money.Amount      // change of the receivable
	Absorbed     money.Amount      // change of what the operator bears
	Waived       money.Amount      // undercharge that nobody pays
	UpTo         int64             // late usage: the session's cumulative quantity that is priced with it
	Units        []Back            // of allowances, that were taken too much of its session
	Charged      []revenue.Charged // what it changes of what components have charged
	Minima       []Minimum         // and of periods that cost something at least
}

// Source is the source of its journal: it names the record and the version.
func (c *Correction) Source() string {
	return fmt.Sprintf("correction/%s/%d/%d/%d", c.Place.Region, c.Place.Epoch, c.Place.Seq, c.Version)
}

// Refunded is what buckets got back.
func (c *Correction) Refunded() (sum money.Amount) {
	for _, r := range c.Refunds {
		sum += r.Amount
	}
	return sum
}

// Journal is what it posts; false when nobody owes anything else than before.
func (c *Correction) Journal() (journal.Journal, bool) {
	j := journal.Journal{Source: c.Source(), At: c.At, Kind: "correction"}
	post := func(account string, amount money.Amount) {
		if amount != 0 {
			j.Postings = append(j.Postings, journal.Posting{Account: account, Unit: c.Unit, Amount: int64(amount)})
		}
	}
	post(journal.CustomerPrepaid+c.Account, -c.Refunded())
	post(journal.Receivable+c.Account, c.Owed)
	post(journal.OverrunAbsorbed, c.Absorbed)
	post(journal.RevenueUsage, c.Refunded()-c.Owed-c.Absorbed)
	for i := range c.Units {
		if u := &c.Units[i]; u.Lost == "" {
			j.Postings = append(j.Postings, journal.Posting{Account: journal.CustomerPrepaid + c.Account, Unit: u.Unit, Amount: -u.Counts},
				journal.Posting{Account: journal.RevenueUsage, Unit: u.Unit, Amount: u.Counts})
		}
	}
	return j, len(j.Postings) > 0
}

// Record is a usage record and what its cut charged.
type Record struct {
	Place    ledger.Place
	Entry    *journal.Entry
	Charges  []Refund     // by bucket, in the order of payment
	Owed     money.Amount // overrun
	Absorbed money.Amount
	Back     []Refund      // that its cut gave back itself, as a tier made usage cheaper
	Forgiven money.Amount  // of what was owed
	Released money.Amount  // of what was absorbed
	Unit     journal.Unit  // of the charges, "" when there are none
	Paid     []replay.Paid // by buckets, allowances' too
	Late     bool          // it is a late entry that partners have no part of: see regions.LateEntry.Summed
	Last     bool          // no record of its session follows, nor will one
	Left     bool          // another version rates its session from there on
	Odd      string        // why it is not corrected, "" = it can be
}

// borne takes what earlier corrections have changed off a record's charges.
func (r *Record) borne(earlier []Correction) {
	for i := range earlier {
		c := &earlier[i]
		r.Owed, r.Absorbed = r.Owed+c.Owed, r.Absorbed+c.Absorbed
		for _, back := range c.Refunds {
			r.gotBack(Refund{Amount: back.Amount})
		}
	}
}

// gotBack takes what was given back off the charges: of who paid, or where his money goes instead.
// What they lack was charged by records that are corrected apart: less than nothing is borne then.
func (r *Record) gotBack(back Refund) { r.Owed -= r.lessen(r.lessen(back.Amount, back.Bucket), "") }

// lessen takes what was given back off the charges of a bucket ("" = of any), the last one
// first, and returns what they lacked.
func (r *Record) lessen(left money.Amount, bucket string) money.Amount {
	for k := len(r.Charges) - 1; k >= 0 && left > 0; k-- {
		if c := &r.Charges[k]; bucket == "" || c.Bucket == bucket {
			n := min(left, c.Amount)
			c.Amount, left = c.Amount-n, left-n
		}
	}
	return left
}

// Correct is the rule of a correction: price against what the record's subscriber
// and the operator have borne. What was charged too much is given back in the
// opposite order of payment: what nothing could pay first, then the buckets, the
// last one first. What was charged too little is owed or waived.
func Correct(r Record, earlier []Correction, price money.Amount, policy Policy) Correction {
	r.Charges = slices.Clone(r.Charges)
	r.borne(earlier)
	c := Correction{Account: r.Entry.Account, Place: r.Place, Session: r.Entry.Session, Subscription: r.Entry.Subscription, Unit: r.Unit, Price: price}
	over := r.Owed + r.Absorbed - price
	for _, p := range r.Charges {
		over += p.Amount
	}
	if over < 0 {
		if policy == Owe {
			c.Owed = -over
		} else {
			c.Waived = -over
		}
		return c
	}
	take := func(from money.Amount) money.Amount {
		n := min(over, max(from, 0))
		over -= n
		return n
	}
	c.Owed = -take(r.Owed)
	c.Absorbed = -take(r.Absorbed)
	for k := len(r.Charges) - 1; k >= 0; k-- {
		c.refund(r.Charges[k].Bucket, take(r.Charges[k].Amount))
	}
	// What is left is a price below nothing: a volume tier makes usage of the days before cheaper.
	c.refund(buckets.CashID(c.Account), over)
	return c
}

// refund adds to what a bucket gets back.
func (c *Correction) refund(bucket string, n money.Amount) {
	if k := slices.IndexFunc(c.Refunds, func(r Refund) bool { return r.Bucket == bucket }); k >= 0 {
		c.Refunds[k].Amount += n
	} else if n > 0 {
		c.Refunds = append(c.Refunds, Refund{bucket, n})
	}
}

// Collect groups an account's entries, in their order, into records with what
// their cuts charged.
func Collect(entries []ledger.Record) []Record {
	type cut struct {
		session journal.SessionKey
		number  uint32
	}
	var out []Record
	at := map[cut]int{}
	for i := range entries {
		e := entries[i].Entry
		if e == nil || e.Kind == journal.KindQuarantine && e.IsFreeUsage() || e.IsImplausible() {
			continue
		}
		place := entries[i].Place()
		switch k := (cut{e.Session, e.Cut}); e.Kind {
		case journal.KindUsage, journal.KindQuarantine:
			if e.Kind == journal.KindUsage {
				at[k] = len(out)
			}
			out = append(out, Record{Place: place, Entry: e})
		default:
			if n, known := at[k]; known && e.Cut != 0 {
				out[n].charged(e)
			}
		}
	}
	return out
}

func (r *Record) charged(e *journal.Entry) {
	if e.Kind == journal.KindCharge {
		r.Paid = append(r.Paid, replay.Paid{Bucket: e.Bucket, Unit: e.Unit, Amount: e.Amount})
	}
	if e.Kind == journal.KindCharge && !e.Unit.IsMoney() {
		if len(r.Entry.Usage.Parts) == 0 {
			r.Odd = "an allowance paid for part of it"
		}
		return // what allowances pay for stays paid by them
	}
	switch e.Kind {
	case journal.KindCharge:
		r.Charges = append(r.Charges, Refund{e.Bucket, money.Amount(e.Amount)})
	case journal.KindOverrun:
		if e.Detail == "absorbed" {
			r.Absorbed += money.Amount(e.Amount)
		} else {
			r.Owed += money.Amount(e.Amount)
		}
	case journal.KindRefund:
		r.Back = append(r.Back, Refund{e.Bucket, money.Amount(e.Amount)})
	case journal.KindReversed:
		if e.Detail == "absorbed" {
			r.Released += money.Amount(e.Amount)
		} else {
			r.Forgiven += money.Amount(e.Amount)
		}
	default:
		return
	}
	r.Unit = e.Unit
}
