package rerating

import (
	"maps"
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Report is what a page did, or would do.
type Report struct {
	Accounts  int            `json:"accounts"`
	Records   int            `json:"records"` // priced again
	Before    int            `json:"before"`  // that were priced by this version in an earlier run or call: left alone
	Over      int            `json:"over"`    // charged too much
	Under     int            `json:"under"`   // too little
	Refunded  money.Amount   `json:"-"`
	Owed      money.Amount   `json:"-"` // change of receivables
	Absorbed  money.Amount   `json:"-"` // change of what the operator bears
	Waived    money.Amount   `json:"-"`
	Skipped   map[string]int `json:"skipped,omitempty"` // records by reason
	Lines     []Line         `json:"-"`
	NextAfter string         `json:"next_after,omitempty"` // ask for the next page after this account

	// Estimated names the accounts of which the ledger does not tell all that the corrected version
	// would have asked, and why: they are corrected by what it does tell.
	Estimated map[string]string `json:"estimated,omitempty"`

	// Counts of allowances, by unit: that come back, that would come back to a balance
	// which has ended, and that an earlier correction gave back and this version would not.
	UnitsBack  map[journal.Unit]int64 `json:"units_back,omitempty"`
	UnitsLost  map[journal.Unit]int64 `json:"units_lost,omitempty"`
	UnitsShort map[journal.Unit]int64 `json:"units_short,omitempty"`
}

// clone copies it.
func (r *Report) clone() Report {
	c := *r
	c.Skipped, c.Estimated, c.Lines = maps.Clone(r.Skipped), maps.Clone(r.Estimated), slices.Clone(r.Lines)
	c.UnitsBack, c.UnitsLost, c.UnitsShort = maps.Clone(r.UnitsBack), maps.Clone(r.UnitsLost), maps.Clone(r.UnitsShort)
	return c
}

// Line is what becomes of one account.
type Line struct {
	Account                          string
	Refunded, Owed, Absorbed, Waived money.Amount
	Units                            []Back
}

// add counts an account's corrections.
func (x *run) add(account string, list []Correction) {
	l := Line{Account: account}
	for i := range list {
		c := &list[i]
		back := c.Refunded() - min(c.Owed, 0) - c.Absorbed
		if back > 0 || len(c.Units) > 0 {
			x.report.Over++
		}
		if max(c.Owed, 0)+c.Waived > 0 {
			x.report.Under++
		}
		l.Refunded, l.Owed, l.Absorbed, l.Waived = l.Refunded+c.Refunded(), l.Owed+c.Owed, l.Absorbed+c.Absorbed, l.Waived+c.Waived
	}
	r := &x.report
	r.Refunded, r.Owed, r.Absorbed, r.Waived = r.Refunded+l.Refunded, r.Owed+l.Owed, r.Absorbed+l.Absorbed, r.Waived+l.Waived
	x.addUnits(&l, list)
	if why := x.estimated(); why != "" {
		r.Estimated[account] = why
	}
	if l.Refunded != 0 || l.Owed != 0 || l.Absorbed != 0 || l.Waived != 0 || len(l.Units) > 0 {
		r.Lines = append(r.Lines, l)
	}
}
