package storetest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

// testPurge: what is older than it is kept goes, the oldest first and by batches; the
// audit log only when that is asked for.
func testPurge(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	now := time.UnixMicro(w.clock.Load()).UTC()
	const day = 24 * time.Hour
	ages := []time.Duration{400 * day, 8 * day, 6 * day, 0}
	w.must(w.Backend.Do(w.Ctx, "write", func(ctx context.Context, tx store.Tx) error {
		s := w.Backend.Access(tx)
		for i, age := range ages {
			id, at := fmt.Sprintf("old-%d", i), now.Add(-age).UnixMicro()
			answer := access.Answer{Operator: "o", Key: id, Status: 201, Body: []byte("{}"), At: at}
			line := access.Audit{ID: id, At: at, Operator: "o", Before: []byte("null"), After: []byte("{}")}
			if err := s.InsertAnswers(ctx, []access.Answer{answer}, []access.Audit{line}); err != nil {
				return err
			}
		}
		return nil
	}))
	left := func() (answers, audit int) {
		w.must(w.Backend.View(w.Ctx, "count", func(ctx context.Context, tx store.Tx) error {
			s := w.Backend.Access(tx)
			answers, audit = 0, 0
			for i := range ages {
				_, err := s.Answer(ctx, "o", fmt.Sprintf("old-%d", i))
				if err == nil {
					answers++
				} else if !errors.Is(err, store.ErrNotFound) {
					return err
				}
			}
			lines, err := s.AuditAfter(ctx, 0, "", 1000)
			for _, l := range lines {
				if l.Operator == "o" {
					audit++
				}
			}
			return err
		}))
		return answers, audit
	}
	w.must(w.Backend.Do(w.Ctx, "one", func(ctx context.Context, tx store.Tx) error {
		n, err := w.Backend.Access(tx).PurgeAnswers(ctx, now.Add(-day).UnixMicro(), 1)
		if n != 1 {
			t.Errorf("a batch of one deleted %d", n)
		}
		return err
	}))
	for _, c := range []struct {
		keep           access.Retention
		answers, audit int
	}{
		{access.DefaultRetention(), 2, 4},
		{access.Retention{Answers: 7 * day, AuditLog: access.MinAuditLog}, 2, 3},
		{access.Retention{Answers: day, AuditLog: access.MinAuditLog}, 1, 3},
	} {
		p, err := access.NewPurger(c.keep, w.Access, slog.New(slog.DiscardHandler))
		w.must(err)
		more, err := p.Step(w.Ctx)
		w.must(err)
		if answers, audit := left(); more || answers != c.answers || audit != c.audit {
			t.Errorf("%+v: %d answers and %d lines are left, want %d and %d; more: %v", c.keep, answers, audit, c.answers, c.audit, more)
		}
	}
}
