package bank

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/internal/format/bankfile"
)

// This file compares two lines. A bank words one transaction differently in each format, so their ids say nothing.

// nearDays is how far a statement's booking day may be from that of an intraday report.
const nearDays = 5 * 24 * time.Hour

func (d *details) intraday() bool { return bankfile.Intraday(d.Format) }

// family is shared by the formats that give a transaction the same references.
func (d *details) family() string {
	switch d.Format {
	case bankfile.Camt052, bankfile.Camt054:
		return bankfile.Camt053
	case bankfile.MT942:
		return bankfile.MT940
	}
	return d.Format
}

func bothCamt(x, y *details) bool {
	return x.family() == bankfile.Camt053 && y.family() == bankfile.Camt053
}

func (d *details) references() []string {
	return slices.DeleteFunc(distinct([]string{bankfile.Compact(d.BankReference), bankfile.Compact(d.Reference)}), func(r string) bool { return r == "" })
}

// gist is what describes a transaction apart from its references.
func (d *details) gist() string { return bankfile.Compact(cmp.Or(d.Text, d.PartyAccount, d.Party)) }

// asWhole returns a part's batch as a file without details has it.
func (l *line) asWhole() *line {
	d := &l.Details
	return &line{Day: l.Day, Amount: d.Whole.Amount, Currency: l.Currency,
		Details: details{Format: d.Format, OwnAccount: d.OwnAccount, BankReference: d.Whole.BankReference, Batch: true}}
}

// otherAccount reports whether two bank accounts are known to differ. One format may give the IBAN, and another the bank
// code and the national number, with or without leading zeros and the currency.
func otherAccount(a, b, currency string) bool {
	const tail = 6
	a, b = strings.TrimSuffix(a, currency), strings.TrimSuffix(b, currency)
	switch {
	case strings.Contains(a, b) || strings.Contains(b, a):
		return false
	case len(a) == len(b) || min(len(a), len(b)) < tail:
		return true
	}
	return a[len(a)-tail:] != b[len(b)-tail:]
}

// otherName allows for a name that one format cuts short, or follows with the address.
func otherName(a, b string) bool {
	a, b = bankfile.Compact(a), bankfile.Compact(b)
	return !strings.HasPrefix(a, b) && !strings.HasPrefix(b, a)
}

// mayPair reports whether an intraday report and a file of another format have these lines for one bank account.
func mayPair(a, b *line) bool {
	x, y := &a.Details, &b.Details
	return a.Amount == b.Amount && a.Currency == b.Currency && x.Format != y.Format && (x.intraday() || y.intraday()) && x.Format != "" && y.Format != "" &&
		midnight(a.Day).Sub(midnight(b.Day)).Abs() <= nearDays && !otherAccount(x.OwnAccount, y.OwnAccount, string(a.Currency))
}

// likeness is above zero if two lines may be taken for one transaction, and higher the more of them agrees.
func likeness(a, b *line) (score int) {
	x, y := &a.Details, &b.Details
	if !mayPair(a, b) || x.family() == y.family() && conflict(x.BankReference, y.BankReference) {
		return 0
	}
	unique := func(r, other string) bool {
		return same(r, other) && !slices.Contains(x.Shared, bankfile.Compact(r)) && !slices.Contains(y.Shared, bankfile.Compact(r))
	}
	booked := len(a.Bookings) > 0 && len(b.Bookings) > 0
	sameAccounts := booked && maps.Equal(a.accounts(), b.accounts())
	if !differ(a, b) {
		if named := !otherName(x.Party, y.Party); named && x.gist() == y.gist() {
			score += 2
		} else if named && unique(x.Reference, y.Reference) && (sameAccounts || !booked) {
			score++
		}
		if sameAccounts && !conflict(a.Bookings[0].InvoiceNumber, b.Bookings[0].InvoiceNumber) {
			score++
		}
	}
	switch {
	case unique(x.BankReference, y.BankReference) && (a.Day == b.Day || score > 0 || bothCamt(x, y)): // others may number each day from one
		return score + 10
	case a.Day != b.Day:
		return 0
	}
	return score
}

// sums reports whether sum is a whole batch, of which part is one transaction.
func sums(sum, part *line) bool {
	if part.Details.Whole == nil || sum.Details.Whole != nil || !mayPair(sum, part.asWhole()) {
		return false
	}
	x, y := sum.Details.BankReference, part.Details.Whole.BankReference
	return same(x, y) || sum.Details.Batch && sum.Day == part.Day && !conflict(x, y)
}

// sameDay accepts the value day where an intraday report is concerned, because it may not know the booking day.
func sameDay(a, b *line) bool {
	x, y := &a.Details, &b.Details
	return a.Day == b.Day || (x.intraday() || y.intraday()) && x.ValueDay != "" && x.ValueDay == y.ValueDay
}

// differ reports whether two lines are certainly different transactions. Only camt and successive intraday reports
// promise a stable reference.
func differ(a, b *line) bool {
	x, y := &a.Details, &b.Details
	if x.Format == y.Format && (x.OwnAccount != y.OwnAccount || (x.Format == bankfile.Camt053 || x.intraday()) && conflict(x.BankReference, y.BankReference)) {
		return true
	}
	return (x.intraday() || y.intraday()) && (otherAccount(x.PartyAccount, y.PartyAccount, "") ||
		(x.Format == y.Format || bothCamt(x, y)) && conflict(x.Reference, y.Reference))
}
