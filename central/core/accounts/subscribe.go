package accounts

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/mschap"
	"meridian/internal/pure/tariff"
)

// Subscribe is SubscribeTx for one, in a transaction of its own.
func (s *Service) Subscribe(ctx context.Context, in NewSubscription) (Subscription, error) {
	return one(ctx, s.Runner, "accounts.subscribe", in, s.SubscribeTx)
}

// SubscribeTx creates subscriptions. The first of an account makes its region
// the home of the account's money and leases all of it there; later ones must be
// at home in the same region.
func (s *Service) SubscribeTx(ctx context.Context, tx store.Tx, in []NewSubscription) ([]Subscription, error) {
	var c fault.Collector
	ids := make([]string, len(in))
	for i := range in {
		in[i].ID = s.id(in[i].ID)
		ids[i] = in[i].ID
		s.rules.subscription(&c, len(in), i, in[i])
	}
	if err := c.Err(); err != nil {
		return nil, err
	}
	known, err := s.references(ctx, tx, in)
	if err != nil {
		return nil, err
	}
	before, err := s.Stores(tx).Subscriptions(ctx, ids)
	if err != nil {
		return nil, fmt.Errorf("read subscriptions: %w", err)
	}
	unused(&c, "the subscription", ids, before, func(x *Subscription) string { return x.ID })
	if err := s.addresses(ctx, tx, &c, in, known.offerings); err != nil {
		return nil, err
	}
	if err := s.referred(ctx, tx, &c, in, known); err != nil {
		return nil, err
	}
	out := make([]Subscription, len(in))
	rows := make([]feed.Change, 0, 2*len(in))
	for i, n := range in {
		if err := s.eligible(ctx, tx, known, &c, len(in), i, n); err != nil {
			return nil, err
		}
		if err := known.admit(&c, len(in), i, n); err != nil {
			return nil, err
		}
		password, hash, err := s.credentialOf(&n)
		if err != nil {
			return nil, err
		}
		out[i] = Subscription{ID: n.ID, Account: n.Account, Home: n.Home, Login: n.Login, Password: password, NTHash: hash,
			Offering: n.Offering, Version: 1, CreatedAt: s.Now().UnixMicro(), Address: n.Address, Birthday: n.Birthday, ReferredBy: n.ReferredBy, OverdueSince: known.accounts[n.Account].OverdueSince}
		out[i].Since, _ = sinceOf(n.Since) // the rules have read it
		out[i].FirstDay = n.FirstDay
		if n.Continues {
			out[i].CutOver, out[i].Since, out[i].PaidUntil = s.Now().Unix(), s.Now().Unix(), n.PaidUntil
			out[i].Barred = n.Barred
		}
		if old := n.Replaces; old != nil {
			out[i].Promotion = old.WithPromotion
		} else if out[i].Promotion, err = s.promote(ctx, tx, known, n); err != nil {
			return nil, err
		}
		row, err := Row(out[i])
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	if err := c.Err(); err != nil {
		return nil, err
	}
	if err := s.still(ctx, tx, in, known); err != nil {
		return nil, err
	}
	if err := s.comeBack(ctx, tx, known); err != nil {
		return nil, err
	}
	if err := s.Stores(tx).InsertSubscriptions(ctx, out); err != nil {
		return nil, exists(err, "the subscription or login", "id", out[0].ID)
	}
	leaseRows, err := known.save(ctx, s.Buckets(tx))
	if err != nil {
		return nil, err
	}
	rows = append(rows, leaseRows...)
	if err := s.Feed.Append(ctx, tx, rows...); err != nil {
		return nil, err
	}
	return out, s.notifyCreated(ctx, tx, nil, nil, out)
}

// sealPassword seals a password and its NT hash with the home's key.
func (s *Service) sealPassword(home, id, clear string) (password, hash []byte, err error) {
	password, err = s.Sealer.Seal(home, []byte(clear), []byte(feedrow.PasswordAAD(id)))
	if err != nil {
		return nil, nil, fmt.Errorf("seal the password of subscription %s: %w", id, err)
	}
	nt, err := mschap.NTHash(clear)
	if err != nil {
		return nil, nil, fmt.Errorf("hash the password of subscription %s: %w", id, err)
	}
	hash, err = s.Sealer.Seal(home, nt[:], []byte(feedrow.NTHashAAD(id)))
	if err != nil {
		return nil, nil, fmt.Errorf("seal the NT hash of subscription %s: %w", id, err)
	}
	return password, hash, nil
}

// references are what subscriptions name, read once for a whole batch.
type references struct {
	accounts  map[string]Account
	taken     map[string]bool
	aliases   map[RegionLogin]bool
	offerings map[string]tariff.Offering
	epochs    map[string]uint64
	states    []buckets.State
	byBucket  map[string]int
	changed   map[string]bool
	back      []string          // accounts that had closed all that they had
	buyers    map[string]*Buyer // by account
}

func (s *Service) references(ctx context.Context, tx store.Tx, in []NewSubscription) (*references, error) {
	k := &references{accounts: map[string]Account{}, taken: map[string]bool{}, offerings: map[string]tariff.Offering{},
		epochs: map[string]uint64{}, byBucket: map[string]int{}, changed: map[string]bool{}, buyers: map[string]*Buyer{}}
	var c fault.Collector
	ids, cash, logins := make([]string, len(in)), make([]string, len(in)), make([]string, len(in))
	names := make([]RegionLogin, len(in))
	for i, n := range in {
		ids[i], cash[i], logins[i] = n.Account, buckets.CashID(n.Account), n.Login
		names[i] = RegionLogin{n.Home, n.Login}
		if _, ok := k.offerings[n.Offering]; !ok {
			o, err := s.Catalog.Latest(ctx, tx, Path(len(in), i, "offering"), n.Offering)
			k.offerings[n.Offering] = o
			c.Add(err)
		}
		if _, ok := k.epochs[n.Home]; !ok {
			epoch, err := s.Regions.Epoch(ctx, tx, Path(len(in), i, "home"), n.Home)
			k.epochs[n.Home] = epoch
			c.Add(err)
		}
	}
	if err := c.Err(); err != nil {
		return nil, err
	}
	found, err := s.Stores(tx).Accounts(ctx, ids)
	if err != nil {
		return nil, fmt.Errorf("read accounts: %w", err)
	}
	for _, a := range found {
		k.accounts[a.ID] = a
	}
	taken, err := s.Stores(tx).LoginsTaken(ctx, logins)
	if err != nil {
		return nil, fmt.Errorf("read logins: %w", err)
	}
	for _, l := range taken {
		k.taken[l] = true
	}
	if k.aliases, err = s.AliasesTx(ctx, tx, names); err != nil {
		return nil, err
	}
	k.states, err = s.Buckets(tx).Load(ctx, cash)
	if err != nil {
		return nil, fmt.Errorf("read money buckets: %w", err)
	}
	for i := range k.states {
		k.byBucket[k.states[i].ID] = i
	}
	return k, nil
}

// admit checks the i-th request against what it refers to and leases the
// account's money to its home. Faults of the request go to c.
func (k *references) admit(c *fault.Collector, n, i int, in NewSubscription) error {
	account, ok := k.accounts[in.Account]
	at, hasBucket := k.byBucket[buckets.CashID(in.Account)]
	if !ok || !hasBucket {
		c.Add(fault.Missing(Path(n, i, "account"), in.Account, "the account", "check the account id, or create the account first"))
		return nil
	}
	if k.taken[in.Login] {
		c.Add(fault.New(fault.Exists, Path(n, i, "login"), in.Login, "the login is taken", "choose another login"))
		return nil
	}
	if k.aliases[RegionLogin{in.Home, in.Login}] {
		c.Add(AliasFault(Path(n, i, "login"), in.Login))
		return nil
	}
	k.taken[in.Login] = true
	offering := k.offerings[in.Offering]
	c.Need(offering.Currency == account.Currency, Path(n, i, "offering"), in.Offering,
		fmt.Sprintf("the offering is priced in %s, but the account is in %s", offering.Currency, account.Currency),
		"choose an offering in the account's currency, or create an account in the offering's currency")
	state := &k.states[at]
	if state.Home != "" && state.Home != in.Home {
		c.Add(fault.New(fault.Conflict, Path(n, i, "home"), in.Home, "the account's home region is "+state.Home,
			"create the subscription in that region, or use another account"))
		return nil
	}
	return k.lease(state, in.Home, int64(offering.OfflineAllowance))
}

// eligible checks whether the i-th offering may be sold to its account, which holds
// what stands before it in the request too.
func (s *Service) eligible(ctx context.Context, tx store.Tx, k *references, c *fault.Collector, n, i int, in NewSubscription) error {
	if _, known := k.accounts[in.Account]; !known {
		return nil // admit says so
	}
	if in.Replaces != nil {
		return nil
	}
	o := k.offerings[in.Offering]
	b := k.buyers[in.Account]
	asks := len(o.Eligibility.CustomerTypes)+len(o.Eligibility.Segments) > 0
	at, has := k.byBucket[buckets.CashID(in.Account)]
	switch {
	case b == nil && !asks && has && k.states[at].Home == "": // its first subscription: it holds nothing
		b = &Buyer{Account: in.Account}
	case b == nil || asks && b.Kind == "":
		read, err := BuyerTx(ctx, tx, s.Stores(tx), s.Catalog, in.Account, in.Home, in.Channel, "")
		if err != nil {
			return err
		}
		if b != nil {
			read.Holds = b.Holds
		}
		b = read
	}
	k.buyers[in.Account] = b
	b.Home, b.TakenOver = in.Home, in.Continues
	if err := b.SetChannel(ctx, tx, s.Catalog, in.Channel); err != nil {
		return err
	}
	Eligible(c, Path(n, i, "offering"), &o, b, s.Now().Unix())
	b.Holds = append(b.Holds, o)
	return nil
}

// lease makes region the home and grants it all that is unleased.
func (k *references) lease(state *buckets.State, region string, allowance int64) error {
	before := len(state.Leases)
	l, opened := state.Open(region, k.epochs[region])
	if state.Home == "" && before > 0 { // the account had closed all that it had
		l.TakeUp()
		opened = true
		k.back = append(k.back, state.Account)
	}
	state.Home = region
	if opened {
		free, err := state.Unleased()
		if err != nil {
			return err
		}
		if _, err := state.Grant(l, free); err != nil {
			return err
		}
	}
	if opened || allowance > state.Allowance {
		k.changed[state.ID] = true
	}
	state.Allowance = max(state.Allowance, allowance)
	return nil
}

// still refuses a subscription beside one that moves: an account has one home.
func (s *Service) still(ctx context.Context, tx store.Tx, in []NewSubscription, k *references) error {
	seen := map[string]bool{}
	for i, n := range in {
		if seen[n.Account] || len(k.states[k.byBucket[buckets.CashID(n.Account)]].Leases) == 0 {
			continue
		}
		seen[n.Account] = true
		list, err := s.Stores(tx).SubscriptionsOf(ctx, n.Account)
		if err != nil {
			return fmt.Errorf("list the subscriptions of account %s: %w", n.Account, err)
		}
		for _, sub := range list {
			if sub.MovingTo != "" {
				return fault.New(fault.Conflict, Path(len(in), i, "account"), n.Account, "the account's subscription "+sub.ID+" is moving to region "+sub.MovingTo, "try again when the move has finished")
			}
		}
	}
	return nil
}

// comeBack makes the home of the account's money that of its other money too, for
// accounts that had none since they closed all that they had.
func (s *Service) comeBack(ctx context.Context, tx store.Tx, k *references) error {
	for _, account := range k.back {
		list, err := s.Buckets(tx).OfAccount(ctx, account)
		if err != nil {
			return fmt.Errorf("list the buckets of account %s: %w", account, err)
		}
		var ids []string
		for i := range list {
			if _, known := k.byBucket[list[i].ID]; !known && list[i].Home == "" && !list[i].Given {
				ids = append(ids, list[i].ID)
			}
		}
		others, err := s.Buckets(tx).Load(ctx, ids)
		if err != nil {
			return fmt.Errorf("read %d buckets: %w", len(ids), err)
		}
		home := k.states[k.byBucket[buckets.CashID(account)]].Home
		for i := range others {
			k.byBucket[others[i].ID] = len(k.states)
			k.states = append(k.states, others[i])
			if err := k.lease(&k.states[len(k.states)-1], home, 0); err != nil {
				return err
			}
		}
	}
	return nil
}

// save writes the buckets and leases that changed and returns their feed rows.
func (k *references) save(ctx context.Context, st buckets.Store) ([]feed.Change, error) {
	var rows []feed.Change
	var changed []buckets.Bucket
	var leases []buckets.Lease
	for i := range k.states {
		state := &k.states[i]
		if !k.changed[state.ID] {
			continue
		}
		l := state.Lease(state.Home, k.epochs[state.Home])
		row, err := state.Announce(l)
		if err != nil {
			return nil, err
		}
		rows, changed, leases = append(rows, row), append(changed, state.Bucket), append(leases, *l)
	}
	if len(changed) == 0 {
		return nil, nil
	}
	if err := st.SaveBuckets(ctx, changed); err != nil {
		return nil, fmt.Errorf("save %d buckets: %w", len(changed), err)
	}
	if err := st.SaveLeases(ctx, leases); err != nil {
		return nil, fmt.Errorf("save %d leases: %w", len(leases), err)
	}
	return rows, nil
}
