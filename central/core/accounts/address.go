package accounts

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// NewAddress asks for another fixed address of a subscription; "" takes it away.
type NewAddress struct{ Subscription, Address string }

// SetAddress is SetAddressTx in a transaction of its own; it returns what is in force now.
func (s *Service) SetAddress(ctx context.Context, in NewAddress) (Subscription, error) {
	return store.Run(ctx, s.Runner, "accounts.set_address", func(ctx context.Context, tx store.Tx) (Subscription, error) {
		_, after, err := s.SetAddressTx(ctx, tx, in)
		return after, err
	})
}

// SetAddressTx gives a subscription a fixed address. It holds from the next login after
// the region has applied the row.
func (s *Service) SetAddressTx(ctx context.Context, tx store.Tx, in NewAddress) (before, after Subscription, err error) {
	var c fault.Collector
	s.rules.checkID(&c, "subscription", in.Subscription)
	checkAddress(&c, "address", in.Address)
	if err := c.Err(); err != nil {
		return before, after, err
	}
	if before, err = s.changeable(ctx, tx, in.Subscription); err != nil || before.Address == in.Address {
		return before, before, err
	}
	o, err := s.Catalog.Latest(ctx, tx, "offering", before.Offering)
	if err != nil {
		return before, after, err
	}
	if err := s.addresses(ctx, tx, &c, []NewSubscription{{Home: before.Home, Address: in.Address, Offering: o.ID}}, map[string]tariff.Offering{o.ID: o}); err != nil {
		return before, after, err
	}
	if err := c.Err(); err != nil {
		return before, after, err
	}
	after = before
	after.Address = in.Address
	after.Version++
	if err := s.Stores(tx).SaveAddress(ctx, after); err != nil {
		return before, after, fmt.Errorf("store the address of subscription %s: %w", after.ID, err)
	}
	if err := s.announce(ctx, tx, after); err != nil {
		return before, after, err
	}
	return before, after, s.Changes.Notify(ctx, tx, func() []observe.Change {
		return []observe.Change{{Kind: observe.AddressChanged, At: s.Now().UnixMicro(), Account: after.Account, Subscription: after.ID, Region: after.Home,
			Address: after.Address, FormerAddress: before.Address}}
	})
}

// addresses checks that the fixed addresses of new subscriptions are free in their homes,
// and that no two sessions could have one.
func (s *Service) addresses(ctx context.Context, tx store.Tx, c *fault.Collector, in []NewSubscription, offerings map[string]tariff.Offering) error {
	asked := map[string][]string{}
	for _, n := range in {
		if n.Address != "" {
			asked[n.Home] = append(asked[n.Home], n.Address)
		}
	}
	taken := map[[2]string]bool{}
	for home, list := range asked {
		found, err := s.Stores(tx).AddressesTaken(ctx, home, list)
		if err != nil {
			return fmt.Errorf("read the fixed addresses of region %s: %w", home, err)
		}
		for _, a := range found {
			taken[[2]string{home, a}] = true
		}
	}
	for i, n := range in {
		if n.Address == "" {
			continue
		}
		field, at := Path(len(in), i, "address"), [2]string{n.Home, n.Address}
		if taken[at] {
			c.Add(fault.New(fault.Exists, field, n.Address, "another subscription of region "+n.Home+" already uses this address", "choose another address"))
		}
		taken[at] = true
		c.Need(offerings[n.Offering].Profile.SessionLimit == 1, field, n.Address, "offering "+n.Offering+" allows several sessions at once, and they cannot share a fixed address",
			"choose an offering with session_limit 1, or leave the address out")
	}
	return nil
}

func checkAddress(c *fault.Collector, field, address string) {
	if address == "" {
		return
	}
	ip, err := netip.ParseAddr(address)
	c.Need(err == nil && ip.Is4() && (ip.IsGlobalUnicast() || ip.IsLoopback()), field, address, "not an IPv4 host address", "write e.g. 192.0.2.17, or omit it to use an address from the pool")
}

// sinceOf reads from when tenure counts, Unix seconds; "" is 0.
func sinceOf(text string) (int64, error) {
	if text == "" {
		return 0, nil
	}
	at, err := time.Parse(time.RFC3339, text)
	if err == nil && at.Unix() <= 0 {
		err = fmt.Errorf("%s is before 1970", text)
	}
	return at.Unix(), err
}
