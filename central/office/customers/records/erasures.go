package records

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/revocation"
)

const (
	// The erasure file is compared with the database every compareErasuresEach, and every second
	// for as long after this server has begun an erasure.
	compareErasuresEach = time.Minute
	erasureBatch        = 500
)

// erasure is a line of the erasure file. The creation time distinguishes a new customer who got
// the id of one that a restore removed.
type erasure struct {
	ID        string `json:"customer"`
	CreatedAt int64  `json:"created_us"`
}

// keepErasures keeps the erasure file and the database in step, so that an erased customer stays
// erased when an older database is restored.
func (s *Service) keepErasures(ctx context.Context) {
	if s.env.Backups.ErasureFile == "" {
		return
	}
	var due time.Time
	var failure error // of the last comparison
	step := func(ctx context.Context) error {
		erasing := time.Since(time.UnixMicro(s.lastErasure.Load())) < compareErasuresEach //meridian:wallclock
		if erasing || !time.Now().Before(due) {                                           //meridian:wallclock
			due = time.Now().Add(compareErasuresEach) //meridian:wallclock
			if failure = s.compareErasures(ctx); failure != nil {
				due = time.Now().Add(compareErasuresEach / 6) //meridian:wallclock
			}
		}
		return failure
	}
	compare := loop.Loop{Name: "compare erasure_file with the database", Every: time.Second, AtOnce: true, Step: step}
	compare.Run(ctx, s.env.Log)

	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	if err := s.compareErasures(last); err != nil && last.Err() == nil {
		s.env.Log.Error("cannot compare erasure_file with the database before stopping", "error", err)
	}
}

func (s *Service) compareErasures(ctx context.Context) error {
	file := s.env.Backups.ErasureFile
	data, err := os.ReadFile(file) //nolint:gosec // named in the configuration
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	listed := map[erasure]bool{}
	for line := range bytes.Lines(data) {
		var e erasure
		if !revocation.IsLine(line) && json.Unmarshal(line, &e) == nil { // a line that a crash tore is written again
			listed[e] = true
		}
	}
	var erased []erasure
	err = s.env.DB.View(ctx, "customers.erased", func(ctx context.Context, tx store.Tx) (err error) {
		erased, err = db.Rows[erasure](ctx, tx, "read erased customers", `
			SELECT c.id, c.created_at FROM customers AS c JOIN customer_profiles AS p ON p.customer = c.id
			WHERE c.name = $1 AND p.wrapped_key IS NULL AND p.details LIKE '%"erased_at":"%'`, ErasedName)
		return err
	})
	if err != nil {
		return err
	}
	var unlisted []erasure
	for _, e := range erased {
		if !listed[e] {
			unlisted = append(unlisted, e)
		}
		delete(listed, e)
	}
	return errors.Join(revocation.Append(file, unlisted), s.eraseAgain(ctx, listed))
}

// eraseAgain erases those of the listed customers that the database has. It does so even if the
// restore has brought back their services, because the erasure was already granted.
func (s *Service) eraseAgain(ctx context.Context, listed map[erasure]bool) error {
	var ids []string
	for e := range listed {
		ids = append(ids, e.ID)
	}
	var failures []error
	for batch := range slices.Chunk(ids, erasureBatch) {
		found, err := store.Read(ctx, s.env.DB, "customers.restored", func(ctx context.Context, tx store.Tx) ([]erasure, error) {
			return db.Rows[erasure](ctx, tx, "read restored customers", `SELECT id, created_at FROM customers WHERE id = ANY($1::TEXT[])`, batch)
		})
		if err != nil {
			return err
		}
		for _, e := range found {
			if listed[e] {
				failures = append(failures, s.eraseRestored(ctx, e.ID))
			}
		}
	}
	return errors.Join(failures...)
}

func (s *Service) eraseRestored(ctx context.Context, id string) error {
	return s.env.DB.Do(ctx, "customers.erase-again", func(ctx context.Context, tx store.Tx) error {
		p, err := s.opened(ctx, tx, id)
		if err != nil || p.ErasedAt != nil {
			return err
		}
		if _, err := s.wipe(ctx, tx, access.Principal{}, p, nil); err != nil {
			return err
		}
		return s.env.Core.Access.Record(ctx, tx, access.Audit{
			Operator: "system", Action: "erase again after a restore", Object: "customer/" + id, Before: []byte("null"), After: []byte("null"),
		})
	})
}
