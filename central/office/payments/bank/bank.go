// Package bank imports bank statements and turns their transactions into payments. See docs/office/bank.md.
//
// An upload is parsed and stored as a draft. A job then takes its transactions in steps. Each transaction becomes a
// line whose id is a hash of its content, so a repeated or overlapping file adds nothing. A line is credited,
// booked as a reversal, ignored, left for a person, or paired with the same transaction in an intraday report or its
// statement. The same planner makes the preview and the import.
package bank

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/intake"
	"meridian/internal/format/bankfile"
	"meridian/internal/pure/money"
)

// Channel is the channel and the method of the payments that statements bring.
const Channel = intake.BankChannel

// State is what became of a line.
type State string

// States of a line.
const (
	Credited     State = "credited"
	Reversal     State = "reversal" // a debit that took a payment back
	Returned     State = "returned" // a credit that a later debit took back
	Tied         State = "tied"     // a credit for which staff had entered the payment
	Unidentified State = "unidentified"
	Ignored      State = "ignored"  // not a customer's payment
	Repeated     State = "repeated" // imported before, or in another format; in no list of transactions
)

// Reason says why a line has its state.
type Reason string

// Reasons.
const (
	ByInvoice  Reason = "invoice"
	ByAccount  Reason = "account"
	ByPayer    Reason = "payer"
	ByOriginal Reason = "original"
	ByPerson   Reason = "person"

	Agent    Reason = "agent"
	Outgoing Reason = "outgoing"
	Internal Reason = "internal"
	CameBack Reason = "came_back" // an outgoing transfer was returned
	Payout   Reason = "payout"

	NoMatch         Reason = "no_match"
	Ambiguous       Reason = "ambiguous"
	Batch           Reason = "batch"
	OtherCurrency   Reason = "currency"
	TooLarge        Reason = "too_large"
	OverLimit       Reason = "over_limit" // of the user who started the import
	Duplicate       Reason = "duplicate"
	NoOriginal      Reason = "no_original"
	PossibleReturn  Reason = "possible_return"
	AlreadyReversed Reason = "already_reversed"
)

type service struct {
	*feature.Env
	intake *intake.Service
}

// Register adds the routes and jobs.
func Register(env *feature.Env, c *records.Service, payments *intake.Service) {
	s := &service{Env: env, intake: payments}
	s.routes()
	s.jobs()
	c.Hold(records.Holder{Name: "bank", Export: s.exportCustomer, Erase: eraseCustomer})
}

// details is the part of a line that is sealed.
type details struct {
	Format        string `json:"format,omitempty"`
	OwnAccount    string `json:"own_account,omitempty"`
	Branch        string `json:"branch,omitempty"` // that the upload has named
	BankReference string `json:"bank_reference,omitempty"`
	Reference     string `json:"reference,omitempty"`
	Party         string `json:"party,omitempty"`
	PartyAccount  string `json:"party_account,omitempty"`
	Text          string `json:"text,omitempty"`
	Reversal      bool   `json:"reversal,omitempty"`
	Internal      bool   `json:"internal,omitempty"`
	Batch         bool   `json:"batch,omitempty"` // one that could not be split
	Note          string `json:"note,omitempty"`  // of the person who ignored it

	ValueDay string `json:"value_day,omitempty"`
	// Shared lists the references that other transactions of this amount in its file have too.
	Shared []string `json:"shared,omitempty"`
	Whole  *whole   `json:"whole,omitempty"`
}

// whole is the batch that a line is a part of.
type whole struct {
	Amount        money.Amount `json:"amount"`
	BankReference string       `json:"bank_reference,omitempty"`
	First         bool         `json:"first,omitempty"` // this part stands for the batch
}

// booking is a payment that a line made or reversed.
type booking struct {
	Account       string       `json:"account"`
	Amount        money.Amount `json:"amount"`
	Payment       string       `json:"payment,omitempty"`
	Invoice       string       `json:"invoice,omitempty"`
	InvoiceNumber string       `json:"invoice_number,omitempty"`
}

// line is one transaction of a statement.
type line struct {
	ID       string         `json:"ID"`
	Day      string         `json:"Day"`
	Amount   money.Amount   `json:"Amount"` // negative for a debit
	Currency money.Currency `json:"Currency"`
	Details  details        `db:"-" json:"Details"`
	Former   string         `db:"-" json:"Former,omitempty"`  // the id that an earlier release gave it, if that differs
	Misread  []string       `db:"-" json:"Misread,omitempty"` // its ids if the file is read in another encoding
	Sources  []int          `db:"-" json:"Sources,omitempty"` // the parts of the upload that list it: see bankfile.Statement

	ImportID  string    `json:"-"`
	Position  int       `json:"-"`
	State     State     `json:"-"`
	Reason    Reason    `json:"-"`
	Bookings  []booking `json:"-"`
	Round     int       `json:"-"` // how often a person has undone it
	DecidedBy string    `json:"-"`
	Sealed    []byte    `json:"-"`
	Repeats   string    `json:"-"` // the line that stands for a Repeated one

	repeatedBy []*line
}

func (l *line) set(state State, reason Reason) {
	if l.State, l.Reason = state, reason; state == Unidentified || state == Ignored {
		l.Bookings = nil
	}
}

// accounts sums the line's bookings by account. A debit's sums are negative.
func (l *line) accounts() map[string]money.Amount {
	sums := map[string]money.Amount{}
	for _, b := range l.Bookings {
		if l.Amount < 0 {
			b.Amount = -b.Amount
		}
		sums[b.Account] += b.Amount
	}
	return sums
}

// place is what a transaction keeps however its file is read.
type place struct {
	source int
	day    string
	amount money.Amount
}

// ids returns each id under which the line may have been imported.
func (l *line) ids() []string { return append([]string{l.ID, cmp.Or(l.Former, l.ID)}, l.Misread...) }

// linesOf splits a file into lines. Credits come first, so that a reversal finds its original.
func linesOf(f *bankfile.File) []*line {
	former := map[place][]string{}
	for _, l := range identify(f.Former) {
		at := place{l.Sources[0], l.Day, l.Amount}
		former[at] = append(former[at], l.ID)
	}
	var out []*line
	all, byID := identify(f.Statements), map[string]*line{}
	markShared(all)
	for _, l := range all {
		if at := (place{l.Sources[0], l.Day, l.Amount}); len(former[at]) > 0 {
			l.Former, former[at] = former[at][0], former[at][1:]
		}
		if first := byID[l.ID]; first == nil {
			out, byID[l.ID] = append(out, l), l
		} else if first.Sources[len(first.Sources)-1] != l.Sources[0] {
			first.Sources = append(first.Sources, l.Sources[0])
		}
	}
	debit := func(l *line) int {
		if l.Amount < 0 {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(out, func(a, b *line) int { return cmp.Or(cmp.Compare(debit(a), debit(b)), cmp.Compare(a.Day, b.Day)) })
	return out
}

// identify gives each transaction of the statements its id.
//
// A line's id must never change for the same file, or an old file would be credited again. Many banks give no
// unique reference, so the id covers the whole content. Equal transactions are told apart by counting them.
func identify(all []bankfile.Statement) (out []*line) {
	counts, statements := map[int]map[string]int{}, map[string]bool{}
	for i := range all {
		s := &all[i]
		if counts[s.Source] == nil {
			counts[s.Source] = map[string]int{}
		}
		own, count := bankfile.Compact(s.Account), counts[s.Source]
		if s.Opening != nil && s.Closing != nil {
			name := fmt.Sprint(s.Source, " ", own, s.From, s.To, *s.Opening, *s.Closing, len(s.Entries))
			if statements[name] { // the file has this statement twice
				count = map[string]int{}
			}
			statements[name] = true
		}
		for j := range s.Entries {
			for _, l := range split(&s.Entries[j]) {
				d := &l.Details
				d.Format, d.OwnAccount, l.Sources = s.Format, own, []int{s.Source}
				content := strings.Join([]string{own, l.Day, l.Amount.String(), string(l.Currency), bankfile.Compact(d.BankReference),
					bankfile.Compact(d.Reference), bankfile.Compact(d.PartyAccount), bankfile.Compact(d.Party), bankfile.Compact(d.Text)}, "\n")
				count[content]++
				sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%d", content, count[content]))
				l.ID, out = hex.EncodeToString(sum[:16]), append(out, l)
			}
		}
	}
	return out
}

// markShared notes the references that do not tell the transactions of one source apart.
func markShared(lines []*line) {
	key := func(l *line, reference string) string { return fmt.Sprint(l.Sources[0], " ", l.Amount, " ", reference) }
	first, shared := map[string]string{}, map[string]bool{}
	for _, l := range lines {
		for _, reference := range l.Details.references() {
			k := key(l, reference)
			first[k] = cmp.Or(first[k], l.ID)
			shared[k] = shared[k] || first[k] != l.ID
		}
	}
	for _, l := range lines {
		l.Details.Shared = slices.DeleteFunc(l.Details.references(), func(reference string) bool { return !shared[key(l, reference)] })
	}
}

func split(e *bankfile.Entry) (out []*line) {
	parts := e.Parts
	if parts == nil {
		parts = []bankfile.Transaction{e.Transaction}
	}
	sign := money.Amount(1)
	if e.Debit {
		sign = -1
	}
	for _, t := range parts {
		l := &line{Day: e.Date, Amount: sign * t.Amount, Currency: e.Currency, Details: details{
			BankReference: cmp.Or(t.BankReference, e.BankReference), Reference: t.Reference, Party: t.Party, PartyAccount: bankfile.Compact(t.PartyAccount),
			Text: t.Text, Reversal: e.Reversal, Internal: e.Internal, Batch: e.Batch && e.Parts == nil, ValueDay: e.ValueDate,
		}}
		if e.Parts != nil {
			l.Details.Whole = &whole{Amount: sign * e.Amount, BankReference: e.BankReference, First: len(out) == 0}
		}
		if l.Amount != 0 {
			out = append(out, l)
		}
	}
	return out
}
