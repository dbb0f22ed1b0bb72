package imports

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// batch holds what the rows of one request refer to. Each accepted row is added to it, so a later
// row is checked against earlier rows in the same way as against stored data.
type batch struct {
	*Service
	tx     store.Tx
	now    int64  // Unix microseconds
	prefix string // of generated ids

	customers       map[string]accounts.Customer
	accounts        map[string]*account
	logins          map[string]accounts.Subscription
	subscriptionIDs map[string]bool
	addresses       map[regionAddress]bool
	offerings       map[string]*tariff.Offering // nil: not published
	regions         map[string]region
	aliases         map[accounts.RegionLogin]bool
	balances        map[string]money.Amount // by account id, since any of an account's rows may have its balance
	offeringHint    string
	fieldCheck      func(*fault.Collector, map[string]string)

	changed []*account // accounts that got a subscription, in row order
	records Records
	result  Result
}

type regionAddress struct{ region, address string }

// region is a region's current epoch, or the reason why it takes no subscribers.
type region struct {
	epoch   uint64
	refusal error
}

// account is a stored or new account with everything that a row is checked against.
type account struct {
	accounts.Account
	cash     buckets.State // of a stored account: set by loadJoined
	services int           // likewise, and so are the next two: see add
	plans    []string      // of its running services, each once
	moving   bool
	opening  money.Amount
	source   string     // the row that a migrated opening balance comes from
	due      []DebtPart // of a new opening debt
	stored   bool       // it existed before this batch
	changed  bool
	book     bool // opening is new and must be booked
}

func (a *account) add(sub *accounts.Subscription) {
	a.services++
	a.moving = a.moving || sub.MovingTo != ""
	if !sub.Terminated && !slices.Contains(a.plans, sub.Offering) {
		a.plans = append(a.plans, sub.Offering)
	}
}

func (s *Service) newBatch(tx store.Tx) *batch {
	// The ids of a batch share a random prefix. Its rows then land on neighbouring index pages,
	// while different batches still spread over the key space.
	random := sha256.Sum256([]byte(s.NewID()))
	return &batch{
		Service: s, tx: tx, now: s.Now().UnixMicro(), prefix: strings.ToLower(base32.HexEncoding.EncodeToString(random[:])[:10]),
		customers: map[string]accounts.Customer{}, accounts: map[string]*account{}, logins: map[string]accounts.Subscription{},
		subscriptionIDs: map[string]bool{}, addresses: map[regionAddress]bool{},
		offerings: map[string]*tariff.Offering{}, regions: map[string]region{},
		records: Records{due: map[string][]DebtPart{}},
		result:  Result{Imported: []Imported{}, Errors: []RowError{}, Totals: []Total{}},
	}
}

// id returns the id that a row gives, or generates one.
func (b *batch) id(given, kind string, row int) string {
	if given != "" {
		return given
	}
	return fmt.Sprintf("%s-%s%03d", kind, b.prefix, row)
}

// values returns the distinct non-empty values of one field.
func values(rows []Row, field func(*Row) string) []string {
	var out []string
	for i := range rows {
		if v := field(&rows[i]); v != "" {
			out = append(out, v)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// load reads everything stored that the rows name.
func (b *batch) load(ctx context.Context, rows []Row) error {
	existing, err := b.Stores(b.tx).SubscriptionsByLogin(ctx, values(rows, func(r *Row) string { return r.Login }))
	if err != nil {
		return fmt.Errorf("read logins: %w", err)
	}
	accountIDs := values(rows, func(r *Row) string { return r.AccountID })
	for _, sub := range existing {
		b.logins[sub.Login] = sub
		accountIDs = append(accountIDs, sub.Account)
	}
	if err := b.loadAccounts(ctx, accountIDs); err != nil {
		return err
	}
	if err := b.loadJoined(ctx, rows); err != nil {
		return err
	}
	customerIDs := values(rows, func(r *Row) string { return r.CustomerID })
	for _, a := range b.accounts {
		customerIDs = append(customerIDs, a.Customer)
	}
	if len(customerIDs) > 0 {
		found, err := b.Accounts.Stores(b.tx).Customers(ctx, customerIDs)
		if err != nil {
			return fmt.Errorf("read customers: %w", err)
		}
		for _, c := range found {
			b.customers[c.ID] = c
		}
	}
	if ids := values(rows, func(r *Row) string { return r.SubscriptionID }); len(ids) > 0 {
		found, err := b.Accounts.Stores(b.tx).Subscriptions(ctx, ids)
		if err != nil {
			return fmt.Errorf("read subscriptions: %w", err)
		}
		for i := range found {
			b.subscriptionIDs[found[i].ID] = true
		}
	}
	b.balances = map[string]money.Amount{}
	logins := make([]accounts.RegionLogin, len(rows))
	for i := range rows {
		r := &rows[i]
		logins[i] = accounts.RegionLogin{Region: r.Region, Login: r.Login}
		if balance, err := money.Parse(r.Balance); err == nil && balance != 0 && r.AccountID != "" {
			b.balances[r.AccountID] = balance
		}
	}
	if b.aliases, err = b.Accounts.AliasesTx(ctx, b.tx, logins); err != nil {
		return err
	}
	return b.loadAddresses(ctx, rows)
}

func (b *batch) checkAlias(region, login string) error {
	if b.aliases[accounts.RegionLogin{Region: region, Login: login}] {
		return accounts.AliasFault("login", "")
	}
	return nil
}

func (b *batch) loadAccounts(ctx context.Context, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	found, err := b.Accounts.Stores(b.tx).Accounts(ctx, ids)
	if err != nil {
		return fmt.Errorf("read accounts: %w", err)
	}
	if len(found) == 0 {
		return nil
	}
	ids = make([]string, len(found))
	for i, a := range found {
		ids[i] = a.ID
	}
	openings, err := b.OpeningsTx(ctx, b.tx, ids)
	if err != nil {
		return err
	}
	for _, a := range found {
		b.accounts[a.ID] = &account{Account: a, stored: true, opening: openings[a.ID].Balance}
	}
	return nil
}

// loadJoined reads the money and the subscriptions of stored accounts that rows may share. Reading
// a bucket locks it, so the plain rows of a repeated import leave theirs alone.
func (b *batch) loadJoined(ctx context.Context, rows []Row) error {
	ids := values(rows, func(r *Row) string {
		a := b.accounts[r.AccountID]
		if a == nil {
			return ""
		}
		balance, _ := money.Parse(r.Balance) // 0 for an empty cell; checkFormats reports a bad one
		if _, exists := b.logins[r.Login]; exists && balance == a.opening {
			return ""
		}
		return a.ID
	})
	if len(ids) == 0 {
		return nil
	}
	cashIDs := make([]string, len(ids))
	for i, id := range ids {
		cashIDs[i] = buckets.CashID(id)
	}
	states, err := b.Accounts.Buckets(b.tx).Load(ctx, cashIDs)
	if err != nil {
		return fmt.Errorf("read money buckets: %w", err)
	}
	for _, state := range states {
		b.accounts[state.Account].cash = state
	}
	subs, err := b.Accounts.Stores(b.tx).SubscriptionsOfAll(ctx, ids)
	if err != nil {
		return fmt.Errorf("read the accounts' subscriptions: %w", err)
	}
	for _, sub := range subs {
		a := b.accounts[sub.Account]
		a.add(&sub)
	}
	return nil
}

func (b *batch) loadAddresses(ctx context.Context, rows []Row) error {
	byRegion := map[string][]string{}
	for i := range rows {
		if r := &rows[i]; r.IPAddress != "" {
			byRegion[r.Region] = append(byRegion[r.Region], r.IPAddress)
		}
	}
	for name, list := range byRegion {
		taken, err := b.Accounts.Stores(b.tx).AddressesTaken(ctx, name, list)
		if err != nil {
			return fmt.Errorf("read fixed addresses: %w", err)
		}
		for _, address := range taken {
			b.addresses[regionAddress{name, address}] = true
		}
	}
	return nil
}

// offering returns the latest version of an offering, or nil if it is not published.
func (b *batch) offering(ctx context.Context, id string) (*tariff.Offering, error) {
	if o, known := b.offerings[id]; known {
		return o, nil
	}
	o, err := b.Accounts.Catalog.Latest(ctx, b.tx, "offering", id)
	switch {
	case fault.Is(err, fault.NotFound):
		b.offerings[id] = nil
	case err != nil:
		return nil, err
	default:
		b.offerings[id] = &o
	}
	return b.offerings[id], nil
}

// offeringID returns the id that a cell means: "Home" is offering "home" unless "Home" exists too.
func (b *batch) offeringID(ctx context.Context, cell string) (string, error) {
	if o, err := b.offering(ctx, cell); o != nil || err != nil {
		return cell, err
	}
	return strings.ToLower(cell), nil
}

// offeringRemedy says what to do about an unknown offering, and names the first published ones.
func (b *batch) offeringRemedy(ctx context.Context) (string, error) {
	const listed = 10
	if b.offeringHint != "" {
		return b.offeringHint, nil
	}
	ids, err := b.Stores(b.tx).OfferingIDs(ctx, listed+1)
	if err != nil {
		return "", fmt.Errorf("list offerings: %w", err)
	}
	if len(ids) > listed {
		ids[listed] = "…"
	}
	b.offeringHint = "publish it first (meridian ctl catalog publish)"
	if len(ids) > 0 {
		b.offeringHint = "publish it first, or use one of: " + strings.Join(ids, ", ")
	}
	return b.offeringHint, nil
}

// region looks up a region, once for each batch.
func (b *batch) region(ctx context.Context, name string) (region, error) {
	if r, known := b.regions[name]; known {
		return r, nil
	}
	epoch, err := b.Accounts.Regions.Epoch(ctx, b.tx, "region", name)
	if err == nil {
		_, err = b.Accounts.Sealer.Newest(name)
	}
	switch {
	case fault.Is(err, fault.NotFound):
		err = refusal("region", "unknown region", "use one that meridian ctl region list shows")
	case err != nil && len(fault.List(err)) == 0:
		return region{}, err
	}
	b.regions[name] = region{epoch: epoch, refusal: err}
	return b.regions[name], nil
}
