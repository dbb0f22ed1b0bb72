package memstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/catalog"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/replication/seal"
)

type accessStore struct{ *tx }

func (t accessStore) InsertOperator(_ context.Context, o access.Operator) error {
	_, id := t.s.operators[o.ID]
	_, token := t.s.tokens[o.TokenHash]
	_, login := t.s.logins[o.Login]
	if id || token && o.HasToken() || login {
		return fmt.Errorf("operator %s: %w", o.Login, store.ErrExists)
	}
	put(t.tx, t.s.operators, o.ID, o)
	put(t.tx, t.s.tokens, o.TokenHash, o.ID)
	put(t.tx, t.s.logins, o.Login, o.ID)
	return nil
}

func (t accessStore) SaveOperator(_ context.Context, o access.Operator) error {
	before := t.s.operators[o.ID].TokenHash
	if by, taken := t.s.tokens[o.TokenHash]; taken && by != o.ID && o.HasToken() {
		return fmt.Errorf("operator %s: %w", o.Login, store.ErrExists)
	}
	drop(t.tx, t.s.tokens, before)
	put(t.tx, t.s.tokens, o.TokenHash, o.ID)
	put(t.tx, t.s.operators, o.ID, o)
	return nil
}

func (t accessStore) ByToken(_ context.Context, hash [32]byte) (access.Operator, error) {
	id, ok := t.s.tokens[hash]
	if !ok {
		return access.Operator{}, store.ErrNotFound
	}
	return t.s.operators[id], nil
}

func (t accessStore) Operators(context.Context) ([]access.Operator, error) {
	return sorted(t.s.operators, func(a, b access.Operator) int { return cmp.Compare(a.ID, b.ID) }), nil
}

func (t accessStore) AppendAudit(_ context.Context, lines []access.Audit) error {
	return insertAll(t.tx, t.s.audit, lines, func(a access.Audit) string { return a.ID })
}

func (t accessStore) AuditAfter(_ context.Context, at int64, id string, limit int) ([]access.Audit, error) {
	order := func(a, b access.Audit) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.ID, b.ID)) }
	all := sorted(t.s.audit, order)
	all = slices.DeleteFunc(all, func(a access.Audit) bool { return order(a, access.Audit{At: at, ID: id}) <= 0 })
	return first(all, limit), nil
}

func (t accessStore) Answer(_ context.Context, operator, key string) (access.Answer, error) {
	a, ok := t.s.answers[answerKey{operator, key}]
	if !ok {
		return a, store.ErrNotFound
	}
	return a, nil
}

func (t accessStore) InsertAnswers(ctx context.Context, answers []access.Answer, lines []access.Audit) error {
	key := func(a access.Answer) answerKey { return answerKey{a.Operator, a.Key} }
	if err := insertAll(t.tx, t.s.answers, answers, key); err != nil {
		return err
	}
	return t.AppendAudit(ctx, lines)
}

func (t accessStore) PurgeAnswers(_ context.Context, before int64, limit int) (int, error) {
	old := slices.DeleteFunc(sorted(t.s.answers, func(a, b access.Answer) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Operator, b.Operator), cmp.Compare(a.Key, b.Key))
	}), func(a access.Answer) bool { return a.At >= before })
	old = first(old, limit)
	for _, a := range old {
		drop(t.tx, t.s.answers, answerKey{a.Operator, a.Key})
	}
	return len(old), nil
}

func (t accessStore) PurgeAudit(_ context.Context, before int64, limit int) (int, error) {
	old := slices.DeleteFunc(sorted(t.s.audit, func(a, b access.Audit) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.ID, b.ID)) }),
		func(a access.Audit) bool { return a.At >= before })
	old = first(old, limit)
	for _, a := range old {
		drop(t.tx, t.s.audit, a.ID)
	}
	return len(old), nil
}

type accountStore struct{ *tx }

func (t accountStore) InsertCustomers(_ context.Context, rows []accounts.Customer) error {
	return insertAll(t.tx, t.s.customers, rows, func(c accounts.Customer) string { return c.ID })
}

func (t accountStore) SaveCustomer(_ context.Context, c accounts.Customer) error {
	put(t.tx, t.s.customers, c.ID, c)
	return nil
}

func (t accountStore) InsertAccounts(_ context.Context, rows []accounts.Account) error {
	return insertAll(t.tx, t.s.accounts, rows, func(a accounts.Account) string { return a.ID })
}

func (t accountStore) InsertSubscriptions(_ context.Context, rows []accounts.Subscription) error {
	for _, r := range rows {
		if _, taken := t.s.subLogins[r.Login]; taken {
			return fmt.Errorf("login %s: %w", r.Login, store.ErrExists)
		}
		put(t.tx, t.s.subLogins, r.Login, r.ID)
		push(t.tx, t.s.ofAccount, r.Account, r.ID)
	}
	return insertAll(t.tx, t.s.subscriptions, rows, func(s accounts.Subscription) string { return s.ID })
}

func (t accountStore) InsertNAS(_ context.Context, rows []accounts.NAS) error {
	for _, r := range rows {
		for _, n := range t.s.nas {
			if n.Region == r.Region && n.Address == r.Address {
				return fmt.Errorf("NAS at %s: %w", r.Address, store.ErrExists)
			}
		}
		if err := insertAll(t.tx, t.s.nas, []accounts.NAS{r}, func(n accounts.NAS) string { return n.ID }); err != nil {
			return err
		}
	}
	return nil
}

func (t accountStore) RegisteredNAS(_ context.Context, id string) ([]accounts.NAS, error) {
	return pick(t.s.nas, []string{id}), nil
}

func (t accountStore) ListNAS(_ context.Context, region, after string, limit int) ([]accounts.NAS, error) {
	return fitting(t.s.nas, limit, func(n accounts.NAS) bool { return (region == "" || n.Region == region) && n.ID > after }), nil
}

func (t accountStore) SealingKeys(_ context.Context, region string) (out []uint32, err error) {
	for _, sub := range t.s.subscriptions {
		if sub.Home == region {
			out = append(out, sealedWith(sub.Password))
		}
	}
	for _, n := range t.s.nas {
		if n.Region == region {
			out = append(out, sealedWith(n.Secret))
		}
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

func sealedWith(sealed []byte) uint32 {
	id, _ := seal.KeyID(sealed)
	return id
}

func (t accountStore) SubscriptionsSealedBefore(_ context.Context, region string, key uint32, limit int) ([]accounts.Subscription, error) {
	return fitting(t.s.subscriptions, limit, func(s accounts.Subscription) bool {
		return s.Home == region && s.MovingTo == "" && sealedWith(s.Password) < key
	}), nil
}

func (t accountStore) NASSealedBefore(_ context.Context, region string, key uint32, limit int) ([]accounts.NAS, error) {
	return fitting(t.s.nas, limit, func(n accounts.NAS) bool { return n.Region == region && sealedWith(n.Secret) < key }), nil
}

// fitting returns the first rows by id that fit.
func fitting[V any](m map[string]V, limit int, fits func(V) bool) (out []V) {
	for _, id := range slices.Sorted(maps.Keys(m)) {
		if v := m[id]; len(out) < limit && fits(v) {
			out = append(out, v)
		}
	}
	return out
}

func (t accountStore) GivenServices(context.Context) (out []accounts.Given, err error) {
	for _, n := range t.s.nas {
		out = append(out, accounts.Given{Region: n.Region, Service: n.Service})
		if n.Calls != "" {
			out = append(out, accounts.Given{Region: n.Region, Service: n.Calls})
		}
	}
	slices.SortFunc(out, func(a, b accounts.Given) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), cmp.Compare(a.Service, b.Service))
	})
	return slices.Compact(out), nil
}

func (t accountStore) SaveNAS(_ context.Context, n accounts.NAS) error {
	for _, other := range t.s.nas {
		if other.ID != n.ID && other.Region == n.Region && other.Address == n.Address {
			return fmt.Errorf("NAS at %s: %w", n.Address, store.ErrExists)
		}
	}
	put(t.tx, t.s.nas, n.ID, n)
	return nil
}

func (t accountStore) RemoveNAS(_ context.Context, n accounts.NAS) error {
	drop(t.tx, t.s.nas, n.ID)
	put(t.tx, t.s.nasRemoved, n.ID, n)
	return nil
}

func (t accountStore) RemovedNAS(_ context.Context, id string) ([]accounts.NAS, error) {
	return pick(t.s.nasRemoved, []string{id}), nil
}

func (t accountStore) Customers(_ context.Context, ids []string) ([]accounts.Customer, error) {
	return pick(t.s.customers, ids), nil
}

func (t accountStore) Accounts(_ context.Context, ids []string) ([]accounts.Account, error) {
	return pick(t.s.accounts, ids), nil
}

func (t accountStore) AccountsOf(_ context.Context, customers []string) ([]accounts.Account, error) {
	all := sorted(t.s.accounts, func(a, b accounts.Account) int { return cmp.Compare(a.ID, b.ID) })
	return slices.DeleteFunc(all, func(a accounts.Account) bool { return !slices.Contains(customers, a.Customer) }), nil
}

func (t accountStore) Subscriptions(_ context.Context, ids []string) ([]accounts.Subscription, error) {
	return pick(t.s.subscriptions, ids), nil
}

func (t accountStore) LoginsTaken(_ context.Context, logins []string) ([]string, error) {
	var out []string
	for _, l := range logins {
		if _, taken := t.s.subLogins[l]; taken {
			out = append(out, l)
		}
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

func (t accountStore) SubscriptionsOf(_ context.Context, account string) ([]accounts.Subscription, error) {
	return pick(t.s.subscriptions, t.s.ofAccount[account]), nil
}

func (t accountStore) SubscriptionsOfAll(_ context.Context, ids []string) ([]accounts.Subscription, error) {
	var out []string
	for _, id := range ids {
		out = append(out, t.s.ofAccount[id]...)
	}
	slices.Sort(out)
	return pick(t.s.subscriptions, out), nil
}

func (t accountStore) AddressesTaken(_ context.Context, home string, addresses []string) ([]string, error) {
	var out []string
	for _, s := range t.s.subscriptions {
		if s.Home == home && s.Address != "" && s.ClosedAt == 0 && slices.Contains(addresses, s.Address) {
			out = append(out, s.Address)
		}
	}
	slices.Sort(out)
	return out, nil
}

// change changes a subscription that is there.
func (t accountStore) change(id string, set func(*accounts.Subscription)) error {
	sub, ok := t.s.subscriptions[id]
	if !ok {
		return fmt.Errorf("subscription %s: %w", id, store.ErrNotFound)
	}
	set(&sub)
	put(t.tx, t.s.subscriptions, id, sub)
	return nil
}

// changeAll changes subscriptions that are there, each by its row.
func (t accountStore) changeAll(rows []accounts.Subscription, set func(sub, by *accounts.Subscription)) error {
	for i := range rows {
		if err := t.change(rows[i].ID, func(sub *accounts.Subscription) { set(sub, &rows[i]) }); err != nil {
			return err
		}
	}
	return nil
}

func (t accountStore) SaveAddress(_ context.Context, r accounts.Subscription) error {
	return t.change(r.ID, func(sub *accounts.Subscription) { sub.Address, sub.Version = r.Address, r.Version })
}

func (t accountStore) SaveBirthday(_ context.Context, r accounts.Subscription) error {
	return t.change(r.ID, func(sub *accounts.Subscription) { sub.Birthday, sub.Version = r.Birthday, r.Version })
}

func (t accountStore) SavePassword(_ context.Context, r accounts.Subscription) error {
	return t.change(r.ID, func(sub *accounts.Subscription) {
		sub.Password, sub.NTHash, sub.Version = r.Password, r.NTHash, r.Version
	})
}

func (t accountStore) SaveHomes(_ context.Context, rows []accounts.Subscription) error {
	return t.changeAll(rows, func(sub, r *accounts.Subscription) {
		sub.Home, sub.Password, sub.NTHash = r.Home, r.Password, r.NTHash
		sub.Address, sub.MovingTo, sub.Version = r.Address, r.MovingTo, r.Version
	})
}

func (t accountStore) SaveState(_ context.Context, rows []accounts.Subscription) error {
	return t.changeAll(rows, func(sub, r *accounts.Subscription) {
		sub.Offering, sub.Barred, sub.Terminated = r.Offering, r.Barred, r.Terminated
		sub.Version, sub.ClosedAt, sub.MovingTo = r.Version, r.ClosedAt, r.MovingTo
	})
}

func (t accountStore) SaveOverdue(_ context.Context, a accounts.Account, rows []accounts.Subscription) error {
	account := t.s.accounts[a.ID]
	account.OverdueSince = a.OverdueSince
	put(t.tx, t.s.accounts, a.ID, account)
	for _, r := range rows {
		sub := t.s.subscriptions[r.ID]
		sub.OverdueSince, sub.Version = r.OverdueSince, r.Version
		put(t.tx, t.s.subscriptions, r.ID, sub)
	}
	return nil
}

type catalogStore struct{ *tx }

func (t catalogStore) Insert(_ context.Context, rows []catalog.Version) error {
	for _, v := range rows {
		put(t.tx, t.s.latest, v.Offering.ID, max(t.s.latest[v.Offering.ID], v.Offering.Version))
	}
	return insertAll(t.tx, t.s.versions, rows, func(v catalog.Version) versionKey {
		return versionKey{v.Offering.ID, v.Offering.Version}
	})
}

func (t catalogStore) Latest(_ context.Context, ids []string) ([]catalog.Version, error) {
	ids = slices.Clone(ids)
	slices.Sort(ids)
	var out []catalog.Version
	for _, id := range slices.Compact(ids) {
		if v, ok := t.s.versions[versionKey{id, t.s.latest[id]}]; ok {
			out = append(out, v)
		}
	}
	return out, nil
}

func (t catalogStore) Versions(_ context.Context, afterID string, afterVersion uint32, limit int) ([]catalog.Version, error) {
	order := func(a, b catalog.Version) int {
		return cmp.Or(cmp.Compare(a.Offering.ID, b.Offering.ID), cmp.Compare(a.Offering.Version, b.Offering.Version))
	}
	var after catalog.Version
	after.Offering.ID, after.Offering.Version = afterID, afterVersion
	all := slices.DeleteFunc(sorted(t.s.versions, order), func(v catalog.Version) bool { return order(v, after) <= 0 })
	return first(all, limit), nil
}

// InSelfCareByDefault finds nothing, because no earlier release has written to this store.
func (catalogStore) InSelfCareByDefault(context.Context) ([]string, error) { return nil, nil }

func (t catalogStore) InsertTable(_ context.Context, v catalog.Table) error {
	return insertAll(t.tx, t.s.tables, []catalog.Table{v}, func(v catalog.Table) versionKey { return versionKey{v.Table.ID, v.Table.Version} })
}

func orderTables(a, b catalog.Table) int {
	return cmp.Or(cmp.Compare(a.Table.ID, b.Table.ID), cmp.Compare(a.Table.Version, b.Table.Version))
}

func (t catalogStore) LatestTables(_ context.Context, ids []string) (out []catalog.Table, _ error) {
	for _, v := range sorted(t.s.tables, orderTables) {
		switch n := len(out); {
		case !slices.Contains(ids, v.Table.ID):
		case n > 0 && out[n-1].Table.ID == v.Table.ID:
			out[n-1] = v
		default:
			out = append(out, v)
		}
	}
	return out, nil
}

func (t catalogStore) Tables(_ context.Context, afterID string, afterVersion uint32, limit int) ([]catalog.Table, error) {
	after := catalog.Table{Table: tariff.Table{ID: afterID, Version: afterVersion}}
	all := slices.DeleteFunc(sorted(t.s.tables, orderTables), func(v catalog.Table) bool { return orderTables(v, after) <= 0 })
	return first(all, limit), nil
}

type orderStore struct{ *tx }

func (t orderStore) Insert(_ context.Context, o orders.Order) error {
	return insertAll(t.tx, t.s.orders, []orders.Order{o}, func(o orders.Order) string { return o.ID })
}

func (t orderStore) Get(_ context.Context, ids []string) ([]orders.Order, error) {
	return pick(t.s.orders, ids), nil
}

func (t orderStore) SetAnswers(_ context.Context, answers []orders.Answer) error {
	for _, a := range answers {
		o, ok := t.s.orders[a.Order]
		if !ok || o.Status != orders.Open {
			continue
		}
		o.Status, o.Detail, o.DoneAt = a.Status, a.Detail, a.At
		put(t.tx, t.s.orders, a.Order, o)
	}
	return nil
}

type paymentStore struct{ *tx }

func (t paymentStore) Insert(_ context.Context, rows []payments.Payment) error {
	for _, p := range rows {
		if t.s.paymentIDs[p.ID] {
			return fmt.Errorf("payment %s: %w", p.ID, store.ErrExists)
		}
		put(t.tx, t.s.paymentIDs, p.ID, true)
		push(t.tx, t.s.paymentsOf, p.Account, p.Key)
	}
	return insertAll(t.tx, t.s.payments, rows, func(p payments.Payment) string { return p.Key })
}

func (t paymentStore) Get(_ context.Context, id string) ([]payments.Payment, error) {
	for _, p := range t.s.payments {
		if p.ID == id {
			return []payments.Payment{p}, nil
		}
	}
	return nil, nil
}

func (t paymentStore) ByKeys(_ context.Context, keys []string) ([]payments.Payment, error) {
	return pick(t.s.payments, keys), nil
}

func (t paymentStore) SumBefore(ctx context.Context, account string, before int64) (money.Amount, error) {
	rows, err := t.OfAccount(ctx, account, 0, before, len(t.s.paymentsOf[account]))
	var sum money.Amount
	for _, p := range rows {
		if err == nil {
			sum, err = money.Add(sum, p.Amount)
		}
	}
	return sum, err
}

func (t paymentStore) OfAccount(_ context.Context, account string, from, to int64, limit int) ([]payments.Payment, error) {
	rows := pick(t.s.payments, t.s.paymentsOf[account])
	rows = slices.DeleteFunc(rows, func(p payments.Payment) bool { return p.At < from || p.At >= to })
	slices.SortFunc(rows, func(a, b payments.Payment) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.ID, b.ID)) })
	return first(rows, limit), nil
}
