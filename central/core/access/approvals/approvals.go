// Package approvals is the rule of two persons: what one operator proposes and
// another one approves before it is done.
//
// It owns proposals and who may decide them. What a proposal does is its action's:
// the API carries an approved one out in the transaction of the approval, so that
// it is done exactly when it is approved.
package approvals

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
)

// Actions that need a second person.
const (
	Publish = "publish" // Body is the tariff sheet
	Rerate  = "rerate"  // Body is the request in JSON

	CloseRegion     = "close_region"     // Body is the request in JSON
	ReleaseSuspense = "release_suspense" // Body is the request in JSON
	NewEpoch        = "new_epoch"        // Body is the request in JSON
	ReconcileLate   = "reconcile_late"   // Body is the request in JSON
	RebuildRegion   = "rebuild_region"   // Body is the request in JSON
	TakeRelease     = "take_release"     // Body is the request in JSON
)

// Outcome is what became of a proposal.
type Outcome string

// Outcomes; an open proposal has none.
const (
	Approved Outcome = "approved"
	Rejected Outcome = "rejected"
)

// Bounds of proposals.
const (
	MaxOpen = 1000               // that wait at once
	Life    = 7 * 24 * time.Hour // after which one waits no more and can only be rejected
	maxText = 500
)

// Proposal is one operator's request that waits for another one.
type Proposal struct {
	ID         string
	Action     string
	Body       []byte
	Says       []string // what it would do, in words, as of when it was proposed
	Reason     string
	Proposer   string // operator's id
	ProposedBy string // and login
	ProposedAt int64  // Unix microseconds

	Decider   string
	DecidedBy string
	DecidedAt int64
	Outcome   Outcome
	Answer    string // the decider's reason
}

// Store keeps proposals, for ever.
type Store interface {
	// Insert adds a proposal with the distinct subjects that it is about; store.ErrExists when the id is taken.
	Insert(ctx context.Context, p Proposal, subjects []string) error
	// About lists the proposals with one of some subjects, the waiting ones first and then the newest, at most limit.
	About(ctx context.Context, subjects []string, limit int) ([]Proposal, error)
	// Get reads one, store.ErrNotFound when there is none.
	Get(ctx context.Context, id string) (Proposal, error)
	// Decide writes decider, time, outcome and answer of an open one; store.ErrConflict when
	// it was decided before.
	Decide(ctx context.Context, p Proposal) error
	// Open lists those that were proposed at an instant or later and wait, by (proposed, id),
	// at most limit.
	Open(ctx context.Context, since int64, limit int) ([]Proposal, error)
}

// Service is the rule. It is safe for concurrent use.
type Service struct {
	runner store.Runner
	stores func(store.Tx) Store
	now    func() time.Time
	newID  func() string
}

// New builds the service.
func New(runner store.Runner, stores func(store.Tx) Store, now func() time.Time, newID func() string) *Service {
	return &Service{runner: runner, stores: stores, now: now, newID: newID}
}

// ProposeTx keeps a request until another operator decides. AboutTx finds it by its subjects.
func (s *Service) ProposeTx(
	ctx context.Context, tx store.Tx, by access.Operator, action string, body []byte, reason string, says []string, subjects ...string,
) (Proposal, error) {
	if len(reason) > maxText {
		return Proposal{}, fault.Bad("reason", reason[:maxText], "the reason is too long", fmt.Sprintf("use at most %d bytes", maxText))
	}
	open, err := s.open(ctx, tx, MaxOpen)
	if err != nil {
		return Proposal{}, fmt.Errorf("list open proposals: %w", err)
	}
	if len(open) >= MaxOpen {
		return Proposal{}, fault.New(fault.Conflict, "", "", fmt.Sprintf("too many proposals are waiting for approval: %d", len(open)), "approve or reject some of them first")
	}
	p := Proposal{ID: s.newID(), Action: action, Body: body, Says: says, Reason: reason, Proposer: by.ID, ProposedBy: by.Login, ProposedAt: s.now().UnixMicro()}
	if err := s.stores(tx).Insert(ctx, p, slices.Compact(slices.Sorted(slices.Values(subjects)))); err != nil {
		return Proposal{}, fmt.Errorf("keep proposal %s: %w", p.ID, err)
	}
	return p, nil
}

// WaitingTx finds the oldest open proposal that is of a kind, if there is one.
func (s *Service) WaitingTx(ctx context.Context, tx store.Tx, kind func(Proposal) bool) (Proposal, bool, error) {
	open, err := s.open(ctx, tx, MaxOpen)
	if err != nil {
		return Proposal{}, false, fmt.Errorf("list open proposals: %w", err)
	}
	if i := slices.IndexFunc(open, kind); i >= 0 {
		return open[i], true, nil
	}
	return Proposal{}, false, nil
}

// DecideTx approves or rejects a proposal. Its proposer cannot approve it, but may take it back by rejecting it.
// Anybody else's rejection needs an answer. The caller carries an approved one out.
func (s *Service) DecideTx(
	ctx context.Context, tx store.Tx, by access.Operator, id string, outcome Outcome, answer string,
) (Proposal, error) {
	return s.decide(ctx, tx, by, id, outcome, strings.TrimSpace(answer), false)
}

// ApproveAloneTx approves a proposal even if by made it. The caller has checked that dual approval
// is waived, and carries the proposal out.
func (s *Service) ApproveAloneTx(ctx context.Context, tx store.Tx, by access.Operator, id string) (Proposal, error) {
	return s.decide(ctx, tx, by, id, Approved, "", true)
}

// Waived reports whether the proposal was approved by its own proposer.
func (p *Proposal) Waived() bool { return p.Outcome == Approved && p.Decider == p.Proposer }

func (s *Service) decide(
	ctx context.Context, tx store.Tx, by access.Operator, id string, outcome Outcome, answer string, alone bool,
) (Proposal, error) {
	p, err := s.stores(tx).Get(ctx, id)
	if errors.Is(err, store.ErrNotFound) {
		return p, fault.Missing("id", id, "the proposal", "check the id in the list of pending proposals")
	}
	if err != nil {
		return p, fmt.Errorf("read proposal %s: %w", id, err)
	}
	now := s.now()
	switch {
	case p.Outcome != "":
		return p, fault.New(fault.Conflict, "id", id, "the proposal was "+string(p.Outcome)+" by "+p.DecidedBy, "make a new proposal if you still need it")
	case outcome == Approved && p.Proposer == by.ID && !alone:
		return p, fault.New(fault.Forbidden, "id", id, "you cannot approve your own proposal", "ask another admin to approve it")
	case outcome == Approved && now.UnixMicro()-p.ProposedAt > Life.Microseconds():
		return p, fault.New(fault.Conflict, "id", id, "the proposal is older than "+Life.String(), "reject it and make a new proposal")
	case outcome == Rejected && p.Proposer != by.ID && answer == "":
		return p, fault.Bad("reason", "", "a rejection needs a reason", "say why, for the person who asked")
	case utf8.RuneCountInString(answer) > maxText:
		return p, fault.Bad("reason", "", "the reason is too long", fmt.Sprintf("use at most %d characters", maxText))
	}
	p.Answer = answer
	p.Decider, p.DecidedBy, p.DecidedAt, p.Outcome = by.ID, by.Login, now.UnixMicro(), outcome
	if err := s.stores(tx).Decide(ctx, p); err != nil {
		if errors.Is(err, store.ErrConflict) {
			return p, fault.New(fault.Conflict, "id", id, "someone else has just decided this proposal", "read the proposal again to see the outcome")
		}
		return p, fmt.Errorf("decide proposal %s: %w", id, err)
	}
	return p, nil
}

// ApprovedTx reads an approved proposal of an action.
func (s *Service) ApprovedTx(ctx context.Context, tx store.Tx, id, action string) (Proposal, error) {
	p, err := s.stores(tx).Get(ctx, id)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return p, fmt.Errorf("read proposal %s: %w", id, err)
	}
	if err != nil || p.Action != action || p.Outcome != Approved {
		return p, fault.Missing("run", id, "an approved proposal of this kind", "propose it and have another admin approve it")
	}
	return p, nil
}

// Open lists the proposals that wait, oldest first, at most limit.
func (s *Service) Open(ctx context.Context, limit int) ([]Proposal, error) {
	return store.Read(ctx, s.runner, "approvals.open", func(ctx context.Context, tx store.Tx) ([]Proposal, error) {
		return s.open(ctx, tx, limit)
	})
}

// open lists those that may still be approved.
func (s *Service) open(ctx context.Context, tx store.Tx, limit int) ([]Proposal, error) {
	return s.stores(tx).Open(ctx, s.now().Add(-Life).UnixMicro(), limit)
}
