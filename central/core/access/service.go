// Package access owns who may call: operators with their tokens and roles, the
// audit log of what they changed, and the stored answers by which a repeated
// request has one effect.
//
// It knows no HTTP and never stores a token, only its SHA-256.
package access

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
)

// Role says what an operator may do.
type Role string

// Roles: an auditor reads, an operator also writes, an admin also manages
// regions, the catalog and operators.
const (
	Admin    Role = "admin"
	Writer   Role = "operator"
	ReadOnly Role = "auditor"
)

// Feed is what the service needs of central/core/feed.
type Feed interface {
	Broadcast(ctx context.Context, tx store.Tx, kind feedrow.Kind, id string, version uint64, entity any) error
	Append(ctx context.Context, tx store.Tx, changes ...feed.Change) error
}

// Service authenticates operators and keeps the audit log.
type Service struct {
	runner store.Runner
	stores func(store.Tx) Store
	feed   Feed
	now    func() time.Time
	wall   func() time.Time
	newID  func() string

	watchers   []Watcher
	onTakeOver []func(ctx context.Context, tx store.Tx, id string) error
	onReset    []ResetFunc
	onNewEmail func(ctx context.Context, tx store.Tx, id string) error

	onRoleChange func(ctx context.Context, tx store.Tx, name Role, e *RoleEdit) error
}

// New builds the service.
func New(runner store.Runner, stores func(store.Tx) Store, feed Feed, now func() time.Time, newID func() string) *Service {
	return &Service{runner: runner, stores: stores, feed: feed, now: now, wall: now, newID: newID}
}

// UseWallClock makes retention follow another clock than the audit log's dates. In a sandbox it is real time, so that
// an advance does not delete the idempotency record of a request that may still be repeated.
func (s *Service) UseWallClock(wall func() time.Time) { s.wall = wall }

// MinToken is the least length of a bearer token, in octets.
const MinToken = 20

// HashToken is what is stored of a token.
func HashToken(token string) [32]byte { return sha256.Sum256([]byte(token)) }

// Authenticate returns the operator of a token, or an unauthenticated fault. The
// look-up is by hash, so timing tells nothing about stored tokens.
func (s *Service) Authenticate(ctx context.Context, token string) (Operator, error) {
	denied := fault.New(fault.Unauthenticated, "Authorization", "", "the token is not known", "send Authorization: Bearer with a valid token")
	if len(token) < MinToken {
		return Operator{}, denied
	}
	o, err := store.Read(ctx, s.runner, "access.authenticate", func(ctx context.Context, tx store.Tx) (Operator, error) {
		return s.stores(tx).ByToken(ctx, HashToken(token))
	})
	if errors.Is(err, store.ErrNotFound) || (err == nil && o.Revoked) {
		return Operator{}, denied
	}
	if err != nil {
		return Operator{}, fmt.Errorf("look the token up: %w", err)
	}
	if err := o.RefuseWaiting(); err != nil {
		return Operator{}, err
	}
	return o, nil
}

// CreateTx lets an operator call and sends it to every region. One whose token was revoked gets
// another, and stays the same person, who does not approve what he proposed before. The first
// result is that one as it was; a new one has none.
func (s *Service) CreateTx(ctx context.Context, tx store.Tx, login string, role Role, tokenHash [32]byte) (before, o Operator, err error) {
	if tokenHash == [32]byte{} {
		return before, o, fault.Bad("token", "", "no token was given", fmt.Sprintf("give at least %d characters", MinToken))
	}
	return s.CreateUserTx(ctx, tx, NewUser{Login: login, Role: role, TokenHash: tokenHash})
}

// Operators lists who may call, and who might, by login.
func (s *Service) Operators(ctx context.Context) ([]Operator, error) {
	all, err := store.Read(ctx, s.runner, "access.operators", func(ctx context.Context, tx store.Tx) ([]Operator, error) {
		return s.stores(tx).Operators(ctx)
	})
	slices.SortFunc(all, func(a, b Operator) int { return strings.Compare(a.Login, b.Login) })
	return all, err
}

func (o *Operator) row() *feedrow.Operator {
	return &feedrow.Operator{ID: o.ID, Login: o.Login, Role: string(o.Role), TokenHash: o.TokenHash[:], Revoked: o.Revoked}
}

// Bootstrap makes the first admin. One who is there already stays as he is: who was revoked, or has
// another token since, does not come back by the one that the configuration still has. It tells
// whether that one lets anybody in.
func (s *Service) Bootstrap(ctx context.Context, login string, tokenHash [32]byte) (valid bool, err error) {
	return store.Run(ctx, s.runner, "access.bootstrap", func(ctx context.Context, tx store.Tx) (bool, error) {
		all, err := s.stores(tx).Operators(ctx)
		if err != nil {
			return false, fmt.Errorf("list operators: %w", err)
		}
		if slices.ContainsFunc(all, func(o Operator) bool { return o.Login == login || o.TokenHash == tokenHash }) {
			return slices.ContainsFunc(all, func(o Operator) bool { return o.TokenHash == tokenHash && !o.Revoked }), nil
		}
		_, o, err := s.CreateTx(ctx, tx, login, Admin, tokenHash)
		if err != nil {
			return false, fmt.Errorf("create the first operator: %w", err)
		}
		return true, s.stores(tx).AppendAudit(ctx, []Audit{{ID: s.newID(), At: s.now().UnixMicro(), Operator: "configuration",
			From: "local", Action: "bootstrap", Object: "operator/" + o.ID, Before: []byte("null"), After: []byte(`{"role":"admin"}`)}})
	})
}

// Seed returns the feed rows that a new region starts with: the users with a plain operator row.
func (s *Service) Seed(ctx context.Context, tx store.Tx, region string) ([]feed.Change, error) {
	all, err := s.stores(tx).Operators(ctx)
	if err != nil {
		return nil, fmt.Errorf("list operators: %w", err)
	}
	var out []feed.Change
	for i := range all {
		if !all[i].InFeed() {
			continue
		}
		c, err := feed.NewChange(region, feedrow.KindOperator, all[i].ID, all[i].Version, all[i].row())
		if err != nil {
			return nil, err
		}
		out = append(out, c)
	}
	return out, s.notify(ctx, tx, all, region)
}

// Record appends a line to the audit log, in the transaction of the change.
func (s *Service) Record(ctx context.Context, tx store.Tx, line Audit) error {
	line.ID, line.At = s.newID(), s.now().UnixMicro()
	if err := s.stores(tx).AppendAudit(ctx, []Audit{line}); err != nil {
		return fmt.Errorf("write the audit log: %w", err)
	}
	return nil
}

// AuditAfter lists the audit log by (at, id) after a line, at most limit.
func (s *Service) AuditAfter(ctx context.Context, at int64, id string, limit int) ([]Audit, error) {
	return store.Read(ctx, s.runner, "access.audit", func(ctx context.Context, tx store.Tx) ([]Audit, error) {
		return s.stores(tx).AuditAfter(ctx, at, id, limit)
	})
}

// Answered returns the stored answer of a repeated request, nil for a new one,
// and a conflict fault when the key was used for another request.
func (s *Service) Answered(ctx context.Context, tx store.Tx, operator, key string, hash [32]byte) (*Answer, error) {
	return s.Replay(ctx, tx, Answer{Operator: operator, Key: key, RequestHash: hash})
}

// Keep stores the answer of a request, in the transaction of its effect.
func (s *Service) Keep(ctx context.Context, tx store.Tx, a Answer) error {
	return s.KeepAll(ctx, tx, []Answer{a}, nil)
}

// KeepAll is Keep for some answers and Record for some lines, in one statement. It sets their times and ids.
func (s *Service) KeepAll(ctx context.Context, tx store.Tx, answers []Answer, lines []Audit) error {
	for i := range answers {
		answers[i].At = s.wall().UnixMicro()
	}
	for i := range lines {
		lines[i].ID, lines[i].At = s.newID(), s.now().UnixMicro()
	}
	if err := s.stores(tx).InsertAnswers(ctx, answers, lines); err != nil {
		return fmt.Errorf("store the answers of %d requests: %w", len(answers), err)
	}
	return nil
}
