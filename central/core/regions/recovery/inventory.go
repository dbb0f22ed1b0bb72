package recovery

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"meridian/central/base/store"
	"meridian/internal/pure/feed"
	"meridian/replication/link"
)

type entity struct {
	kind feed.Kind
	id   string
}

// resync is the comparison of one inventory with the database. Each page is one transaction and can be repeated, so a
// stream that breaks simply starts again.
type resync struct {
	*Service
	region      string
	epoch       uint64
	applied     uint64            // the region's feed number
	mark        Mark              // when the inventory began
	changed     map[entity]bool   // at the centre, after the mark
	created     map[entity]bool   // likewise
	expected    map[entity]uint64 // versions up to applied that the inventory has not confirmed
	differs     bool              // the region holds something that the centre lacked
	lacksTables bool
}

// page is the work on one page, in one attempt of its transaction.
type page struct {
	*resync
	tx       store.Tx
	findings []Finding
	adopted  bool // something changed that needs no finding
}

// item is a decoded item of the inventory.
type item struct {
	feed.Held
	entity any
}

// Inventory implements link.InventorySink.
func (s *Service) Inventory(ctx context.Context, region string, h link.Hello, next func() ([]byte, error)) error {
	r := &resync{Service: s, region: region, epoch: h.Epoch, applied: h.FeedVersion}
	if err := s.Runner.View(ctx, "recovery.begin", r.begin); err != nil {
		return fmt.Errorf("resynchronise region %s: %w", region, unavailable(err))
	}
	for {
		body, err := next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			err = r.take(ctx, body)
		}
		if err != nil {
			return fmt.Errorf("inventory of region %s: %w", region, unavailable(err))
		}
	}
	if err := s.Runner.Do(ctx, "recovery.finish", r.finish); err != nil {
		return fmt.Errorf("resynchronise region %s: %w", region, unavailable(err))
	}
	s.Log.Warn("a region's inventory was compared with the database", "region", region, "differed", r.differs, "sent", r.mark.Sent, "applied", r.applied)
	return nil
}

func (r *resync) begin(ctx context.Context, tx store.Tx) (err error) {
	if r.mark, err = r.Stores(tx).Mark(ctx, r.region); err != nil {
		return err
	}
	rows, err := r.Stores(tx).Unsent(ctx, r.region, r.mark.Sent)
	r.changed, r.created, r.expected = map[entity]bool{}, map[entity]bool{}, map[entity]uint64{}
	var over []entity
	for _, row := range rows {
		e := entity{row.Kind, row.ID}
		r.changed[e], r.created[e] = true, r.created[e] || row.Version == 1
		if row.Number == 0 || row.Number > r.applied || adopters[row.Kind] == nil {
			continue
		}
		if r.expected[e] = max(r.expected[e], row.Version); row.Over {
			over = append(over, e)
		}
	}
	for _, e := range over {
		delete(r.expected, e)
	}
	return err
}

// adopters compare a page of one kind with the database, and adopt what it lacks.
var adopters = map[feed.Kind]func(*page, context.Context, []item) error{
	feed.KindTable:        each((*page).table),
	feed.KindOffering:     each((*page).offering),
	feed.KindNAS:          each((*page).nas),
	feed.KindOperator:     each((*page).operator),
	feed.KindLease:        (*page).leases,
	feed.KindSubscription: (*page).subscriptions,
	feed.KindOrder:        (*page).orders,
}

func each(adopt func(*page, context.Context, item) error) func(*page, context.Context, []item) error {
	return func(p *page, ctx context.Context, items []item) error {
		for _, it := range items {
			if err := adopt(p, ctx, it); err != nil {
				return fmt.Errorf("%s %s: %w", it.Kind, it.ID, err)
			}
		}
		return nil
	}
}

// decode reads a page. Its items are valid and of one known kind.
func decode(body []byte) ([]item, error) {
	var held []feed.Held
	if err := json.Unmarshal(body, &held); err != nil {
		return nil, fmt.Errorf("read a page: %w", err)
	}
	items := make([]item, len(held))
	for i, h := range held {
		if h.Kind != held[0].Kind || adopters[h.Kind] == nil || h.Version >= 1<<62 {
			return nil, fmt.Errorf("unexpected %q of version %d in a page of %q: upgrade the centre", h.Kind, h.Version, held[0].Kind)
		}
		if items[i].Held = h; h.Kind == feed.KindTable {
			continue
		}
		var err error
		if items[i].entity, err = (&feed.Row{Kind: h.Kind, ID: h.ID, Body: h.Body}).Decode(); err != nil {
			return nil, err
		}
	}
	return items, nil
}

func (r *resync) take(ctx context.Context, body []byte) error {
	items, err := decode(body)
	if err != nil || len(items) == 0 {
		return err
	}
	differs, err := store.Run(ctx, r.Runner, "recovery.adopt", func(ctx context.Context, tx store.Tx) (bool, error) {
		p := &page{resync: r, tx: tx}
		if err := adopters[items[0].Kind](p, ctx, items); err != nil || len(p.findings) == 0 {
			return p.adopted, err
		}
		return true, r.Stores(tx).Report(ctx, p.findings)
	})
	r.differs = r.differs || differs
	for _, it := range items {
		if e := (entity{it.Kind, it.ID}); it.Kind == feed.KindOrder || it.Version >= r.expected[e] {
			delete(r.expected, e)
		}
	}
	return err
}

// report adds a finding, or adds to the page's finding about the same subject.
func (p *page) report(kind, subject, format string, args ...any) {
	detail := fmt.Sprintf(format, args...)
	if i := slices.IndexFunc(p.findings, func(f Finding) bool { return f.Kind == kind && f.Subject == subject }); i < 0 {
		p.findings = append(p.findings, p.finding(p.region, kind, subject, detail))
	} else if p.findings[i].Detail != detail {
		p.findings[i].Detail += " " + detail
	}
}

// fillerID names the rows that stand for lost ones. They describe a revoked operator, which every release can read and
// which has no effect when a new epoch reads the feed again.
const fillerID = "lost-in-restore"

// finish moves the rows that were never sent past the numbers that the region has used.
func (r *resync) finish(ctx context.Context, tx store.Tx) error {
	st := r.Stores(tx)
	last, err := r.Tables.Feed(tx).Last(ctx, r.region) // keeps the sequencer out
	if err != nil {
		return err
	}
	if mark, err := st.Mark(ctx, r.region); err != nil || mark.Sent != r.mark.Sent || mark.Sent >= r.applied {
		return err // another server was faster
	}
	if r.differs || len(r.expected) > 0 || r.applied > last {
		body, err := feed.Encode(&feed.Operator{ID: fillerID, Revoked: true})
		if err != nil {
			return err
		}
		if err := st.Vacate(ctx, r.region, r.mark.Sent, r.applied-r.mark.Sent, feed.Row{Kind: feed.KindOperator, ID: fillerID, Body: body}); err != nil {
			return err
		}
		tx.AfterCommit(r.Wake)
		if r.differs || r.applied > last {
			tx.AfterCommit(r.restored)
		}
		detail := fmt.Sprintf("The region had applied %d feed rows that this database never sent. It is in step again. "+
			"Enter again what was done at the centre after the backup.", r.applied-r.mark.Sent)
		if err := st.Report(ctx, []Finding{r.finding(r.region, KindRestore, "feed", detail)}); err != nil {
			return err
		}
	}
	return st.SetMark(ctx, r.region, Mark{Sent: r.applied})
}

func ids(items []item) []string {
	out := make([]string, len(items))
	for i, it := range items {
		out[i] = it.ID
	}
	return out
}

func byID[T any](list []T, id func(*T) string) map[string]*T {
	out := make(map[string]*T, len(list))
	for i := range list {
		out[id(&list[i])] = &list[i]
	}
	return out
}
