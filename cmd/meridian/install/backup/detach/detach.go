// Package detach cuts a copy of production's database off from production's network, so that a sandbox can run on it.
//
// It works while no centre serves the copy. It uses the centre's own services, without the approvals that the API
// would ask for.
package detach

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core"
	"meridian/central/core/access"
	"meridian/central/core/feed"
	"meridian/central/core/regions"
	"meridian/central/database/cockroach"
	"meridian/central/database/corerows"
	feedrow "meridian/internal/pure/feed"
)

const (
	reason  = "restored as a sandbox"
	nasPage = 500
)

// Copy is a copy of production's database.
type Copy struct {
	db       *cockroach.DB
	services *core.Services
}

// New returns the copy in db. now is the sandbox's clock.
func New(db *cockroach.DB, now func() time.Time) *Copy {
	deps := core.Deps{Now: now, Wall: time.Now, NewID: rand.Text, Sealer: core.Rings{}, Feed: central.DefaultConfig().Feed}
	return &Copy{db, core.NewServices(db, deps)}
}

// ReplaceToken gives the first admin a token that production does not know, and returns their login. If that user is
// no longer an active admin, it returns an unused login with a prefix, which the centre creates when it starts.
func (c *Copy) ReplaceToken(ctx context.Context, login, prefix string, hash [32]byte) (string, error) {
	users, err := c.services.Access.Operators(ctx)
	if err != nil {
		return "", err
	}
	if slices.ContainsFunc(users, func(u access.Operator) bool { return u.Login == login && u.FullAdmin() && !u.Revoked }) {
		return login, c.db.Do(ctx, "detach.token", func(ctx context.Context, tx store.Tx) error {
			_, _, err := c.services.Access.ChangeUserTx(ctx, tx, login, access.UserChange{TokenHash: &hash})
			return err
		})
	}
	for n := 1; slices.ContainsFunc(users, func(u access.Operator) bool { return u.Login == login }); n++ {
		login = fmt.Sprintf("%s%d", prefix, n)
	}
	return login, nil
}

// ReleaseStaff admits the users who waited after a restore of production. A sandbox has no hold that could be released.
func (c *Copy) ReleaseStaff(ctx context.Context) error {
	return c.db.Do(ctx, "detach.staff", func(ctx context.Context, tx store.Tx) error {
		if err := c.services.Access.ReleaseUsersTx(ctx, tx); err != nil {
			return err
		}
		return corerows.RepeatUpgradeSteps(ctx, tx) // no office runs here, so the step staff.grants tells the regions
	})
}

// ForgetServers removes production's servers, and the copy of its regions' keys.
func (c *Copy) ForgetServers(ctx context.Context) error {
	return c.db.Do(ctx, "detach.servers", cockroach.ForgetServers)
}

// Regions removes the CoA address of every NAS, and gives each open region a new epoch that an empty node can take.
// It returns the names of those regions.
func (c *Copy) Regions(ctx context.Context) (open []string, err error) {
	if err := c.clearCoA(ctx); err != nil {
		return nil, fmt.Errorf("remove the CoA addresses: %w", err)
	}
	// A node replays the feed, with the old addresses. It serves nobody before it has the epoch's rows, so numbering
	// these changes first keeps it from using one.
	for numbered := 1; numbered > 0; {
		if numbered, err = c.services.Sequencer.Step(ctx); err != nil {
			return nil, err
		}
	}
	all, err := c.services.Registry.List(ctx)
	if err != nil {
		return nil, err
	}
	for i := range all {
		if r := &all[i]; !r.Revoked {
			if err := c.newEpoch(ctx, r.Name, r.Epoch); err != nil {
				return nil, fmt.Errorf("give region %s a new epoch: %w", r.Name, err)
			}
			open = append(open, r.Name)
		}
	}
	if len(open) == 0 {
		return nil, errors.New("all regions of the backup are closed, so nothing would be charged: use another backup")
	}
	return open, nil
}

func (c *Copy) clearCoA(ctx context.Context) error {
	appender := feed.NewAppender(c.db.Feed, func() {})
	for after := ""; ; {
		page, err := c.services.Accounts.ListNAS(ctx, "", after, nasPage)
		if err != nil || len(page) == 0 {
			return err
		}
		err = c.db.Do(ctx, "detach.nas", func(ctx context.Context, tx store.Tx) error {
			for i := range page {
				n := page[i]
				if n.CoA == "" {
					continue
				}
				n.CoA, n.Version = "", n.Version+1
				row, err := feed.NewChange(n.Region, feedrow.KindNAS, n.ID, n.Version,
					&feedrow.NAS{ID: n.ID, Address: n.Address, Vendor: n.Vendor, Secret: n.Secret, Service: n.Service, Calls: n.Calls})
				if err == nil {
					err = c.db.Accounts(tx).SaveNAS(ctx, n)
				}
				if err == nil {
					err = appender.Append(ctx, tx, row)
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		after = page[len(page)-1].ID
	}
}

// newEpoch takes the steps that recover a lost region. The suspense is released before the epoch opens, so that the
// new node has the balances when it begins to charge.
func (c *Copy) newEpoch(ctx context.Context, region string, ends uint64) error {
	service := c.services.Regions
	err := c.db.Do(ctx, "detach.close", func(ctx context.Context, tx store.Tx) error {
		if _, err := service.CloseTx(ctx, tx, region, reason); err != nil {
			return err
		}
		_, err := service.AllowReleaseTx(ctx, tx, region, ends, reason)
		return err
	})
	for done := (regions.Suspended{More: true}); err == nil && done.More; {
		after := done.Last
		done, err = store.Run(ctx, c.db, "detach.release", func(ctx context.Context, tx store.Tx) (regions.Suspended, error) {
			return service.ReleaseSuspenseTx(ctx, tx, region, ends, after)
		})
	}
	if err != nil {
		return err
	}
	opening, err := store.Run(ctx, c.db, "detach.open", func(ctx context.Context, tx store.Tx) (regions.Opening, error) {
		return service.OpenEpochTx(ctx, tx, region, ends, regions.Heir{}, reason)
	})
	for err == nil && opening.ReadyAt == 0 {
		before := opening
		opening, err = store.Run(ctx, c.db, "detach.prepare", func(ctx context.Context, tx store.Tx) (regions.Opening, error) {
			return service.PrepareTx(ctx, tx, before)
		})
	}
	return err
}
