// Package local is the vocabulary of what a region does on its own authority, with or without the centre: emergency
// credit, vouchers and repairs. The same Action is the command in the region's log, the body of its ledger entry, and
// the row that the centre reviews. See docs/development/design/local-actions.md.
package local

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Kind says what an action does. The values are stored, so they never change.
type Kind string

// Actor says who asked for an action.
type Actor string

// Actors.
const (
	Staff    Actor = "staff"    // a user at a node
	Customer Actor = "customer" // at a node's page, or by logging in
	Centre   Actor = "centre"   // on behalf of the user in Action.Login
	Region   Actor = "region"   // its own rules, as when something expires
)

// Limits of an action's fields, in bytes.
const (
	MaxText = 400
	MaxData = 4096
)

// Action is one thing that a region does. The state machine completes it before it writes the entry.
type Action struct {
	ID   string // chosen by the node, and the same when a command is repeated
	Kind Kind

	By     Actor
	User   string // a staff user's id
	Login  string // a staff user's login
	Node   string // set by the state machine
	Reason string // staff must give one

	Account      string // set by the state machine from Subscription, if there is one
	Subscription string
	Target       string // what else it is about, such as a voucher's serial number or a NAS
	Amount       money.Amount
	Currency     money.Currency
	Until        int64  // Unix seconds; 0 if it does not end
	Data         string // the kind's own details, as text

	Offline bool // set by the state machine: the region was not connected to the centre
}

// Refusal is why a region did not do an action: a short code. Each kind declares its own.
type Refusal string

// Refusals that every kind can get.
const (
	Invalid     Refusal = "invalid"
	NeedsLevel  Refusal = "feature_level"
	NotServed   Refusal = "not_served"   // the subscription is not at home here, has ended, or is moving
	BacklogFull Refusal = "backlog_full" // the ledger takes nothing more
)

// Error implements error.
func (r Refusal) Error() string { return "the region refused: " + string(r) }

func (a *Action) texts() [11]*string {
	return [...]*string{&a.ID, (*string)(&a.Kind), (*string)(&a.By), &a.User, &a.Login, &a.Node, &a.Reason,
		&a.Account, &a.Subscription, &a.Target, (*string)(&a.Currency)}
}

func isText(s string, most int) bool {
	return len(s) <= most && utf8.ValidString(s) && !strings.ContainsRune(s, 0)
}

// Valid reports whether the action says who did it and why, in text that the centre can store.
func (a *Action) Valid() bool {
	for _, text := range a.texts() {
		if !isText(*text, MaxText) {
			return false
		}
	}
	named := a.By == Customer || a.By == Centre || a.By == Region || a.By == Staff && a.User != "" && a.Reason != ""
	return named && a.ID != "" && a.Kind != "" && a.Amount >= 0 && a.Until >= 0 && isText(a.Data, MaxData)
}

// Append writes the action canonically.
func (a *Action) Append(w *canon.Writer) {
	for _, text := range a.texts() {
		w.String(*text)
	}
	w.Varint(int64(a.Amount))
	w.Varint(a.Until)
	w.String(a.Data)
	w.Bool(a.Offline)
}

// Read reads what Append wrote.
func Read(r *canon.Reader) (a Action) {
	for _, text := range a.texts() {
		*text = r.String()
	}
	a.Amount, a.Until, a.Data, a.Offline = money.Amount(r.Varint()), r.Varint(), r.String(), r.Bool()
	return a
}

// Entry returns the action's ledger entry. It moves no money: entries of other kinds do that.
func (a *Action) Entry() journal.Entry {
	var w canon.Writer
	a.Append(&w)
	return journal.Entry{Kind: journal.KindAction, Account: a.Account, Subscription: a.Subscription, Ref: a.ID, Detail: string(a.Kind), State: w.B}
}

// Of returns the action of an entry of kind journal.KindAction.
func Of(e *journal.Entry) (Action, error) {
	r := canon.NewReader(e.State)
	a := Read(r)
	if err := r.Close(); err != nil {
		return Action{}, fmt.Errorf("read the action of entry %d: %w", e.Seq, err)
	}
	if !a.Valid() || a.Account != e.Account {
		return Action{}, fmt.Errorf("%w: the action of entry %d is not valid", journal.ErrEntry, e.Seq)
	}
	return a, nil
}
