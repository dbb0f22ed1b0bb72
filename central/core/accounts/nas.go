package accounts

import (
	"cmp"
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
)

// ListNAS lists the registry by id: of a region, "" = of all, after an id, at most limit.
func (s *Service) ListNAS(ctx context.Context, region, after string, limit int) ([]NAS, error) {
	return store.Read(ctx, s.Runner, "accounts.list_nas", func(ctx context.Context, tx store.Tx) ([]NAS, error) {
		return s.Stores(tx).ListNAS(ctx, region, after, limit)
	})
}

// NASServices says which services a NAS gives: Service, "" = the main one of each
// subscription, and Calls for requests that name a number, "" = it gives no calls beside it.
type NASServices struct{ NAS, Service, Calls string }

// Given is a service that some NAS of a region gives; "" is the main one of each subscription.
type Given struct{ Region, Service string }

// GivenTx lists which services the regions' NAS give.
func (s *Service) GivenTx(ctx context.Context, tx store.Tx) ([]Given, error) {
	out, err := s.Stores(tx).GivenServices(ctx)
	if err != nil {
		return nil, fmt.Errorf("read what the NAS give: %w", err)
	}
	return out, nil
}

// SetNASServices is SetNASServicesTx in a transaction of its own.
func (s *Service) SetNASServices(ctx context.Context, in NASServices) (NAS, error) {
	return store.Run(ctx, s.Runner, "accounts.set_nas_services", func(ctx context.Context, tx store.Tx) (NAS, error) {
		_, after, err := s.SetNASServicesTx(ctx, tx, in)
		return after, err
	})
}

// SetNASServicesTx changes which services a NAS gives. It holds for sessions that begin once
// the region has the row; those that run stay what they are.
func (s *Service) SetNASServicesTx(ctx context.Context, tx store.Tx, in NASServices) (before, after NAS, err error) {
	var c fault.Collector
	s.rules.checkID(&c, "nas", in.NAS)
	checkServices(&c, in.Service, in.Calls)
	if err := c.Err(); err != nil {
		return before, after, err
	}
	found, err := s.Stores(tx).RegisteredNAS(ctx, in.NAS)
	if err != nil {
		return before, after, fmt.Errorf("read NAS %s: %w", in.NAS, err)
	}
	if len(found) == 0 {
		return before, after, fault.Missing("nas", in.NAS, "the NAS", "check the NAS id, or register the NAS first")
	}
	before, after = found[0], found[0]
	after.Service, after.Calls = in.Service, in.Calls
	return before, after, s.saveNAS(ctx, tx, &after)
}

// NASChange is what of a NAS becomes another; what is empty stays. A CoA address at the NAS's own address
// follows it.
type NASChange struct{ NAS, Address, Vendor, Secret, CoA string }

// ChangeNAS is ChangeNASTx in a transaction of its own.
func (s *Service) ChangeNAS(ctx context.Context, in NASChange) (NAS, error) {
	return store.Run(ctx, s.Runner, "accounts.change_nas", func(ctx context.Context, tx store.Tx) (NAS, error) {
		_, after, err := s.ChangeNASTx(ctx, tx, in)
		return after, err
	})
}

// ChangeNASTx changes how a NAS is reached and known. It holds once the region has the row;
// a new secret replaces the old one at once.
func (s *Service) ChangeNASTx(ctx context.Context, tx store.Tx, in NASChange) (before, after NAS, err error) {
	found, err := s.Stores(tx).RegisteredNAS(ctx, in.NAS)
	if err != nil {
		return before, after, fmt.Errorf("read NAS %s: %w", in.NAS, err)
	}
	if len(found) == 0 {
		return before, after, fault.Missing("nas", in.NAS, "the NAS", "check the NAS id, or register the NAS first")
	}
	before, after = found[0], found[0]
	after.Address, after.Vendor, after.CoA = cmp.Or(sameAddress(in.Address), before.Address), cmp.Or(in.Vendor, before.Vendor), cmp.Or(in.CoA, followingCoA(&before))
	after.CoA = fullCoA(after.Address, after.CoA)
	var c fault.Collector
	c.Need(in != NASChange{NAS: in.NAS}, "nas", in.NAS, "the request changes nothing", "give a new address, vendor, secret or coa")
	s.rules.nas(&c, NewNAS{ID: in.NAS, Address: after.Address, Vendor: after.Vendor, Secret: cmp.Or(in.Secret, "that it has"), CoA: after.CoA, Service: after.Service, Calls: after.Calls})
	if err := c.Err(); err != nil {
		return before, after, err
	}
	if in.Secret != "" {
		if after.Secret, err = s.Sealer.Seal(after.Region, []byte(in.Secret), []byte("nas/"+after.ID)); err != nil {
			return before, after, fmt.Errorf("seal the secret of NAS %s: %w", after.ID, err)
		}
	}
	if err := s.saveNAS(ctx, tx, &after); err != nil {
		return before, after, err
	}
	return before, after, s.onNAS.notify(ctx, tx, before, after)
}

// RemoveNAS is RemoveNASTx in a transaction of its own.
func (s *Service) RemoveNAS(ctx context.Context, id string) (NAS, error) {
	return store.Run(ctx, s.Runner, "accounts.remove_nas", func(ctx context.Context, tx store.Tx) (NAS, error) {
		_, after, err := s.RemoveNASTx(ctx, tx, id)
		return after, err
	})
}

// RemoveNASTx takes a NAS out of the registry. Its region refuses its packets once it has the row, and
// settles and ends the sessions that run there. Address and id may be given to another NAS. One
// that was removed before stays so.
func (s *Service) RemoveNASTx(ctx context.Context, tx store.Tx, id string) (before, after NAS, err error) {
	found, err := s.Stores(tx).RegisteredNAS(ctx, id)
	if err != nil {
		return before, after, fmt.Errorf("read NAS %s: %w", id, err)
	}
	if len(found) == 0 {
		removed, err := s.Stores(tx).RemovedNAS(ctx, id)
		switch {
		case err != nil:
			return before, after, fmt.Errorf("read removed NAS %s: %w", id, err)
		case len(removed) == 0:
			return before, after, fault.Missing("nas", id, "the NAS", "check the NAS id")
		}
		return removed[0], removed[0], nil
	}
	before = found[0]
	after = NAS{ID: before.ID, Region: before.Region, Version: before.Version + 1, Removed: true}
	if err := s.Stores(tx).RemoveNAS(ctx, after); err != nil {
		return before, after, fmt.Errorf("remove NAS %s: %w", id, err)
	}
	if err := s.onNAS.notify(ctx, tx, before, after); err != nil {
		return before, after, err
	}
	row, err := after.row()
	if err != nil {
		return before, after, err
	}
	return before, after, s.Feed.Append(ctx, tx, row)
}

// saveNAS stores a NAS as its next version and tells its region.
func (s *Service) saveNAS(ctx context.Context, tx store.Tx, n *NAS) error {
	n.Version++
	if err := s.Stores(tx).SaveNAS(ctx, *n); err != nil {
		return exists(err, "a NAS with this address in region "+n.Region, "address", n.Address)
	}
	row, err := n.row()
	if err != nil {
		return err
	}
	return s.Feed.Append(ctx, tx, row)
}

// row is the NAS's row in its region's feed.
func (n *NAS) row() (feed.Change, error) {
	return feed.NewChange(n.Region, feedrow.KindNAS, n.ID, n.Version,
		&feedrow.NAS{ID: n.ID, Address: n.Address, Vendor: n.Vendor, Secret: n.Secret, CoA: n.CoA, Service: n.Service, Calls: n.Calls})
}

func checkServices(c *fault.Collector, service, calls string) {
	for _, f := range [...]struct{ field, name string }{{"service", service}, {"calls", calls}} {
		if f.name != "" {
			checkText(c, f.field, f.name, 64)
		}
	}
}
