package live

import (
	"context"
	"maps"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/kit/loop"
)

// heartbeats keeps what this server has heard from each region. It sees every heartbeat as it arrives, so a slow
// database cannot make a connected region look silent.
type heartbeats struct {
	now func() time.Time // business time

	mu      sync.Mutex
	regions map[string]heard
}

type heard struct {
	last contact
	back comeback
}

// comeback is the first heartbeat after a silence at this server. Another server may have held the link meanwhile.
type comeback struct {
	before, at time.Time // of the two heartbeats, by the real clock; before is zero after the server's start
	businessAt time.Time
	noticed    bool // the region says that it has been without the centre
}

func (h *heartbeats) note(region string, r regions.Report) {
	h.mu.Lock()
	defer h.mu.Unlock()
	known := h.regions[region]
	if before := known.last.HeardAt; r.At.Sub(before) >= offlineAfter {
		noticed := r.Mode == "isolated" || r.Mode == "degraded"
		known.back = comeback{before: before, at: r.At, businessAt: h.now(), noticed: noticed}
	}
	known.last = contactOf(region, r)
	h.regions[region] = known
}

func (h *heartbeats) all() map[string]heard {
	h.mu.Lock()
	defer h.mu.Unlock()
	return maps.Clone(h.regions)
}

// shareContacts returns the step that stores new heartbeats, so that other servers know them, and this one after a
// restart.
func (s service) shareContacts() loop.Step {
	beats := &heartbeats{now: s.CoreNow, regions: map[string]heard{}}
	s.Core.Regions.WatchHeartbeats(beats.note)
	s.Core.Regions.ShareHeartbeats(func(ctx context.Context, tx store.Tx, region string) (regions.Report, error) {
		c, err := storedContact(ctx, tx, region)
		return regions.Report{Node: c.Node, At: c.HeardAt}, err
	})
	stored := map[string]time.Time{}
	return func(ctx context.Context) error {
		for region, h := range beats.all() {
			if h.last.HeardAt.Sub(stored[region]) < shareEvery {
				continue
			}
			err := s.DB.Do(ctx, "network.contact", func(ctx context.Context, tx store.Tx) error {
				if h.back.at.After(stored[region]) {
					if err := s.recordOfflinePeriod(ctx, tx, region, h.back); err != nil {
						return err
					}
				}
				return saveContact(ctx, tx, h.last)
			})
			if err != nil {
				return err
			}
			stored[region] = h.last.HeardAt
		}
		return nil
	}
}

func saveContact(ctx context.Context, tx store.Tx, c contact) error {
	_, err := db.Exec(ctx, tx, "store a heartbeat", `
		INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ($1, $2, $3, $4)
		ON CONFLICT (region) DO UPDATE SET heard_at = excluded.heard_at, node = excluded.node, backlog = excluded.backlog
		WHERE region_contacts.heard_at < excluded.heard_at`, c.Region, c.HeardAt, c.Node, c.Backlog)
	return err
}

// storedContact returns the newest heartbeat of a region that any server has stored, or the zero contact.
func storedContact(ctx context.Context, tx store.Tx, region string) (contact, error) {
	found, err := db.Rows[contact](ctx, tx, "read a heartbeat",
		`SELECT region, heard_at, node, backlog FROM region_contacts WHERE region = $1`, region)
	if err != nil {
		return contact{}, err
	}
	if len(found) == 0 {
		return contact{}, nil
	}
	return found[0], nil
}
