// Package bank imports bank statements and turns their transactions into payments. See docs/office/bank.md.
//
// An upload is parsed and stored as a draft. A job then takes its transactions in steps. Each transaction becomes a
// line whose id is a hash of its content, so a repeated or overlapping file adds nothing. A line is credited,
// booked as a reversal, ignored, or left for a person. The same planner makes the preview and the import.
package bank

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"meridian/central/office/customers"
	"meridian/central/office/feature"
	"meridian/central/office/intake"
	"meridian/internal/bankfile"
	"meridian/internal/money"
)

// Channel is the channel and the method of the payments that statements bring.
const Channel = "bank"

// State is what became of a line.
type State string

// States of a line.
const (
	Credited     State = "credited"
	Reversal     State = "reversal" // a debit that took a payment back
	Returned     State = "returned" // a credit that a later debit took back
	Unidentified State = "unidentified"
	Ignored      State = "ignored"  // not a customer's payment
	Repeated     State = "repeated" // imported before; only in previews and totals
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
func Register(env *feature.Env, c *customers.Service, payments *intake.Service) {
	s := &service{Env: env, intake: payments}
	s.routes()
	s.jobs()
	c.Hold(customers.Holder{Name: "bank", Export: s.exportCustomer, Erase: eraseCustomer})
}

// details is the part of a line that is sealed.
type details struct {
	Format        string `json:"format,omitempty"`
	OwnAccount    string `json:"own_account,omitempty"`
	BankReference string `json:"bank_reference,omitempty"`
	Reference     string `json:"reference,omitempty"`
	Party         string `json:"party,omitempty"`
	PartyAccount  string `json:"party_account,omitempty"`
	Text          string `json:"text,omitempty"`
	Reversal      bool   `json:"reversal,omitempty"`
	Internal      bool   `json:"internal,omitempty"`
	Batch         bool   `json:"batch,omitempty"` // one that could not be split
	Note          string `json:"note,omitempty"`  // of the person who ignored it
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
	ID       string
	Day      string
	Amount   money.Amount // negative for a debit
	Currency money.Currency
	Details  details `db:"-"`

	ImportID  string    `json:"-"`
	Position  int       `json:"-"`
	State     State     `json:"-"`
	Reason    Reason    `json:"-"`
	Bookings  []booking `json:"-"`
	Round     int       `json:"-"` // how often a person has undone it
	DecidedBy string    `json:"-"`
	Sealed    []byte    `json:"-"`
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

// linesOf splits a file into lines. Credits come first, so that a reversal finds its original.
//
// A line's id must never change for the same file, or an old file would be credited again. Many banks give no
// unique reference, so the id covers the whole content. Equal transactions are told apart by counting them.
func linesOf(f *bankfile.File) []*line {
	var out []*line
	counts, statements, ids := map[string]int{}, map[string]bool{}, map[string]bool{}
	for i := range f.Statements {
		s := &f.Statements[i]
		own, count := bankfile.Compact(s.Account), counts
		if s.Opening != nil && s.Closing != nil {
			name := fmt.Sprint(own, s.From, s.To, *s.Opening, *s.Closing, len(s.Entries))
			if statements[name] { // the file has this statement twice
				count = map[string]int{}
			}
			statements[name] = true
		}
		for j := range s.Entries {
			for _, l := range split(&s.Entries[j]) {
				d := &l.Details
				d.Format, d.OwnAccount = f.Format, own
				content := strings.Join([]string{own, l.Day, l.Amount.String(), string(l.Currency), bankfile.Compact(d.BankReference),
					bankfile.Compact(d.Reference), bankfile.Compact(d.PartyAccount), bankfile.Compact(d.Party), bankfile.Compact(d.Text)}, "\n")
				count[content]++
				sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%d", content, count[content]))
				if l.ID = hex.EncodeToString(sum[:16]); l.Amount != 0 && !ids[l.ID] {
					out, ids[l.ID] = append(out, l), true
				}
			}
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

func split(e *bankfile.Entry) (out []*line) {
	parts := e.Parts
	if parts == nil {
		parts = []bankfile.Transaction{e.Transaction}
	}
	for _, t := range parts {
		if e.Debit {
			t.Amount = -t.Amount
		}
		out = append(out, &line{Day: e.Date, Amount: t.Amount, Currency: e.Currency, Details: details{
			BankReference: cmp.Or(t.BankReference, e.BankReference), Reference: t.Reference, Party: t.Party, PartyAccount: bankfile.Compact(t.PartyAccount),
			Text: t.Text, Reversal: e.Reversal, Internal: e.Internal, Batch: e.Batch && e.Parts == nil,
		}})
	}
	return out
}
