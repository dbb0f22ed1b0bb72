package verify

import (
	"fmt"
	"time"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// feeFault is a broken rule. It fails V2 only if it is strict: regions below levelPaidDays had other rules.
type feeFault struct {
	strict bool
	text   string
}

func (r *FeeReview) fault(strict bool, format string, args ...any) {
	r.faults = append(r.faults, feeFault{strict, fmt.Sprintf(format, args...)})
}

// feeHistories holds the fees of all subscriptions until every region has been walked.
type feeHistories map[string]*FeeHistory

func (all feeHistories) of(subscription string) *FeeHistory {
	if all[subscription] == nil {
		all[subscription] = &FeeHistory{}
	}
	return all[subscription]
}

// followFees notes the ledger's feature level, and adds an entry to its subscription's history.
func (w *walk) followFees(e *journal.Entry) {
	if e.Kind == journal.KindEpoch || e.Kind == journal.KindWatermark {
		w.excuseEarlierOverrun(e.Level())
		w.level = e.Level()
	}
	if !changesFees(e) {
		w.followIncluded(e)
		return
	}
	var version *tariff.Offering
	if p := w.a.prices[offeringKey{e.Offering, e.Version}]; p != nil {
		version = p.offering
	}
	w.a.fees.of(e.Subscription).add(e, version, w.level >= levelPaidDays)
	w.expectIncluded(e, version)
}

// followLateFees adds a settled late entry to its subscription's history.
func (w *walk) followLateFees(e *journal.Entry) {
	if changesFees(e) {
		w.a.fees.of(e.Subscription).AddLate(e)
	}
}

// checkFees looks for days that were charged twice, and for reductions beyond their fee.
func (a *audit) checkFees() {
	for _, subscription := range sortedKeys(a.fees) {
		r := a.fees[subscription].Review()
		for _, o := range r.Twice {
			r.fault(o.strict, "%s charges %s for the days from %s to %s, which %s had charged by %s: a day is charged twice",
				o.Second.place, o.Second.name(), utc(o.From), utc(o.To), o.First.place, o.First.name())
		}
		a.fees[subscription].checkIncluded(r)
		earlier := ""
		for _, f := range r.faults {
			if f.strict {
				a.v2.fail("subscription %s: %s", subscription, f.text)
			} else if earlier == "" {
				earlier = fmt.Sprintf("subscription %s: %s", subscription, f.text)
			}
		}
		if earlier == "" {
			continue
		}
		if a.wrongFees++; a.wrongFees == 1 {
			a.wrongFee = earlier
		}
	}
}

// noteWrongFees reports the faults that do not fail V2.
func (a *audit) noteWrongFees() {
	if a.wrongFees > 0 {
		a.v2.note("subscriptions with wrong fees from before feature level %d, listed under revenue assurance: %d (%s)",
			levelPaidDays, a.wrongFees, a.wrongFee)
	}
}

func (f *Fee) name() string {
	return fmt.Sprintf("%q of %s", f.Terms.Name, offeringKey{f.Offering.ID, f.Offering.Version})
}

func utc(seconds int64) string { return time.Unix(seconds, 0).UTC().Format(time.RFC3339) }
