// Package explain finds what the centre keeps around an entry of the books and has
// internal/pure/why say why it is what it is.
//
// It only reads, and prices nothing itself. What it looks for is bounded: entries of
// MaxEntries and a year before, versions of the offerings that the subscription is
// known to have had.
package explain

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/catalog"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/central/core/rerating"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
	"meridian/internal/web/lang"
)

// MaxEntries bounds the entries of an account that are looked through for one
// answer, MaxVersions the versions of an offering.
const (
	MaxEntries  = 5000
	MaxVersions = 50
)

// In microseconds.
const (
	minute = 60 * 1_000_000
	year   = 366 * 86400 * 1_000_000
)

// Deps are what the service reads.
type Deps struct {
	Runner      store.Runner
	Accounts    func(store.Tx) accounts.Store
	Buckets     func(store.Tx) buckets.Store
	Catalog     func(store.Tx) catalog.Store
	Corrections func(store.Tx) rerating.Store
	Late        func(store.Tx) regions.LateStore
	Ledger      func(store.Tx) ledger.Store
	Orders      func(store.Tx) orders.Store
	Payments    func(store.Tx) payments.Store
	// Rates gives the rates of a version's tax codes at an instant, Unix microseconds, and its default code.
	Rates func(ctx context.Context, tx store.Tx, o *tariff.Offering, at int64) (map[string]tariff.Percent, string, error)
	// Again computes a correction's price another time.
	Again func(ctx context.Context, tx store.Tx, c *rerating.Correction, e *journal.Entry) (money.Amount, error)
}

// Service explains entries. It is safe for concurrent use.
type Service struct{ Deps }

// New builds the service.
func New(d Deps) *Service { return &Service{Deps: d} }

// Of explains what an id names: the source of a statement's line ("entry/north/1/17",
// "payment/…", "claim/…/0", "correction/north/1/17/2"), or an entry's place
// ("north/1/17"). All of it is read at one instant.
func (s *Service) Of(ctx context.Context, id string, l why.Language) (why.Answer, error) {
	l = why.Language(lang.BuiltInOrEnglish(string(l)))
	if !slices.Contains(why.Languages(), l) {
		return why.Answer{}, fault.Bad("lang", string(l), "explanations are not available in this language", lang.Remedy())
	}
	return store.Read(ctx, s.Runner, "explain", func(ctx context.Context, tx store.Tx) (why.Answer, error) {
		kind, rest, _ := strings.Cut(id, "/")
		switch kind {
		case "payment":
			return s.payment(ctx, tx, rest, l)
		case "claim":
			return s.claim(ctx, tx, rest, l)
		case "adjustment", "debt":
			return s.movement(ctx, tx, id, l)
		case "correction":
			return s.correction(ctx, tx, rest, l)
		case "archive":
			if day, err := time.Parse(time.DateOnly, rest); err == nil {
				return why.Answer{}, ledger.Archived(day, day)
			}
		case "entry":
		default:
			rest = id
		}
		place, ok := placeOf(rest)
		if !ok {
			return why.Answer{}, fault.Bad("id", id, "not a valid entry id", "use the source of a statement line, such as entry/north/1/17")
		}
		return s.entry(ctx, tx, place, l)
	})
}

// placeOf reads region/epoch/seq.
func placeOf(s string) (p ledger.Place, ok bool) {
	parts := strings.Split(s, "/")
	if len(parts) != 3 || parts[0] == "" {
		return p, false
	}
	var err1, err2 error
	p.Region = parts[0]
	p.Epoch, err1 = strconv.ParseUint(parts[1], 10, 62)
	p.Seq, err2 = strconv.ParseUint(parts[2], 10, 62)
	return p, err1 == nil && err2 == nil
}

func (s *Service) read(ctx context.Context, tx store.Tx, p ledger.Place) (ledger.Record, error) {
	rec, err := s.Ledger(tx).Entry(ctx, p)
	if errors.Is(err, store.ErrNotFound) {
		return rec, fault.Missing("id", fmt.Sprintf("entry/%s/%d/%d", p.Region, p.Epoch, p.Seq), "the entry", "check the id; an entry appears here only after its region has sent it")
	}
	return rec, err
}

func (s *Service) entry(ctx context.Context, tx store.Tx, p ledger.Place, l why.Language) (why.Answer, error) {
	rec, err := s.read(ctx, tx, p)
	if err != nil {
		return why.Answer{}, err
	}
	if rec.Entry == nil {
		return why.Answer{}, fault.New(fault.Conflict, "id", fmt.Sprintf("entry/%s/%d/%d", p.Region, p.Epoch, p.Seq), "this version of Meridian cannot decode the entry, so it is in suspense", "see meridian ctl region reviews")
	}
	q, err := s.question(ctx, tx, rec.Entry)
	if err != nil {
		return why.Answer{}, fmt.Errorf("explain %s/%d/%d: %w", p.Region, p.Epoch, p.Seq, err)
	}
	for i, v := range q.Versions {
		if i == 0 && rec.Entry.Offering == "" || v.ID == rec.Entry.Offering && v.Version == rec.Entry.Version {
			if q.Taxes, q.DefaultTax, err = s.Rates(ctx, tx, v.Offering, rec.Entry.At); err != nil {
				return why.Answer{}, err
			}
		}
	}
	a := why.Explain(l, q)
	if rec.Suspense {
		a.Explained, a.Reason = false, "the entry is in suspense and awaits review; nobody has been charged for it"
	}
	return a, nil
}

// question gathers what is kept around an entry.
func (s *Service) question(ctx context.Context, tx store.Tx, e *journal.Entry) (*why.Question, error) {
	q := &why.Question{Entry: e, Names: map[string]string{}}
	switch e.Kind {
	case journal.KindUsage, journal.KindCharge, journal.KindOverrun, journal.KindRefund, journal.KindReversed:
		return q, s.ofUsage(ctx, tx, q)
	case journal.KindRecurring, journal.KindOneTime, journal.KindOwed, journal.KindCredit:
		return q, s.ofFee(ctx, tx, q)
	case journal.KindGiven, journal.KindExpired:
		if name := journal.ReadActed(e.Detail); name.Balance != tariff.MoneyBalance {
			q.Names[e.Bucket] = name.Balance
		}
		return q, s.ofFee(ctx, tx, q)
	case journal.KindOrder, journal.KindOrderDebit:
		list, err := s.Orders(tx).Get(ctx, []string{e.Ref})
		if err == nil && len(list) == 1 {
			q.Order = &why.Order{Action: string(list[0].Action), Amount: list[0].Amount, Reason: list[0].Reason}
		}
		return q, err
	}
	return q, nil
}

// near lists an account's entries in [from, to), those of the entry's own ledger.
func (s *Service) near(ctx context.Context, tx store.Tx, e *journal.Entry, from, to int64) (out []*journal.Entry, whole bool, err error) {
	read := ledger.Outline // a fee needs no more of usage than its offering
	if e.Cut != 0 {
		read = func(ctx context.Context, st ledger.Store, account string, from, to int64, limit int) ([]ledger.Record, error) {
			return st.EntriesOf(ctx, account, from, to, limit)
		}
	}
	list, err := read(ctx, s.Ledger(tx), e.Account, max(from, 0), to, MaxEntries+1)
	for i := range list {
		if o := list[i].Entry; o != nil && (o.Region == e.Region || o.Seq == 0) {
			out = append(out, o)
		}
	}
	return out, len(list) <= MaxEntries, err
}

// ofUsage finds a cut's record and charges, and the version that the record names.
func (s *Service) ofUsage(ctx context.Context, tx store.Tx, q *why.Question) (err error) {
	e := q.Entry
	if q.Beside, _, err = s.near(ctx, tx, e, e.At-minute, e.At+minute); err != nil { // a cut's entries follow each other
		return err
	}
	u := e.Usage
	for _, o := range q.Beside {
		if o.Kind == journal.KindUsage && o.Session == e.Session && o.Cut == e.Cut {
			u = o.Usage
		}
	}
	if u == nil {
		return nil
	}
	q.Unknown = fmt.Sprintf("the catalog has no version %d of %s", u.OfferingVersion, u.Offering)
	err = s.addVersion(ctx, tx, q, u.Offering, u.OfferingVersion)
	for i := 0; err == nil && len(q.Versions) > 0 && i < len(u.Parts); i++ {
		if id, version, _, kept := journal.Seller(u.Parts[i].Component); kept {
			err = s.addVersion(ctx, tx, q, id, version)
		}
	}
	return err
}

// addVersion adds a version to the question, if the catalog has it.
func (s *Service) addVersion(ctx context.Context, tx store.Tx, q *why.Question, id string, version uint32) error {
	list, err := s.Catalog(tx).Versions(ctx, id, max(version, 1)-1, 1)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if len(list) == 1 && list[0].Offering.ID == id && list[0].Offering.Version == version {
		s.ready(q, &list[0])
	}
	return nil
}

func (s *Service) ready(q *why.Question, c *catalog.Version) {
	v, err := replay.NewVersion(&c.Offering)
	if err != nil {
		q.Unknown = err.Error()
		return
	}
	q.Versions = append(q.Versions, v)
}

// ofFee finds the entries of a fee, and the versions of the offerings that the
// subscription has had: the one in force, those that orders brought, and those by
// which its usage was rated.
func (s *Service) ofFee(ctx context.Context, tx store.Tx, q *why.Question) error {
	e := q.Entry
	around, whole, err := s.near(ctx, tx, e, e.At-year, e.At+1)
	if err != nil {
		return err
	}
	if !whole { // the newest are missing
		if around, _, err = s.near(ctx, tx, e, e.At-year/12, e.At+1); err != nil {
			return err
		}
	}
	ids := []string{}
	var ordered []string
	for _, o := range around {
		if o.At == e.At {
			q.Beside = append(q.Beside, o)
		}
		if o.Epoch < e.Epoch || o.Epoch == e.Epoch && o.Seq < e.Seq {
			q.Before = append(q.Before, o)
		}
		switch {
		case o.Subscription != e.Subscription:
		case o.Kind == journal.KindUsage && o.Usage.Offering != "":
			ids = append(ids, o.Usage.Offering)
		case o.Kind == journal.KindOrder:
			ordered = append(ordered, o.Ref)
		}
	}
	subs, err := s.Accounts(tx).Subscriptions(ctx, []string{e.Subscription})
	if err != nil {
		return err
	}
	for i := range subs {
		ids = append(ids, subs[i].Offering)
	}
	if len(ordered) > 0 {
		list, err := s.Orders(tx).Get(ctx, ordered)
		if err != nil {
			return err
		}
		for i := range list {
			if list[i].Action == feed.ActionChange {
				ids = append(ids, list[i].Offering)
			}
		}
	}
	return s.versions(ctx, tx, q, append(ids, e.Offering))
}

// versions reads the versions of offerings that were valid by the entry's time,
// newest first; the last of the ids is the likeliest.
func (s *Service) versions(ctx context.Context, tx store.Tx, q *why.Question, ids []string) error {
	q.Unknown = "the subscription's offering is not known"
	slices.Reverse(ids)
	for i, id := range ids {
		if id == "" || slices.Contains(ids[:i], id) {
			continue
		}
		list, err := s.Catalog(tx).Versions(ctx, id, 0, MaxVersions)
		if err != nil {
			return err
		}
		for k := len(list) - 1; k >= 0; k-- {
			if o := &list[k].Offering; o.ID == id && o.ValidFrom <= q.Entry.At/1_000_000 {
				s.ready(q, &list[k])
			}
		}
	}
	return nil
}

func (s *Service) payment(ctx context.Context, tx store.Tx, id string, l why.Language) (why.Answer, error) {
	list, err := s.Payments(tx).Get(ctx, id)
	if err != nil {
		return why.Answer{}, err
	}
	if len(list) == 0 {
		return why.Answer{}, fault.Missing("id", "payment/"+id, "the payment", "check the id")
	}
	p := list[0]
	kind := "payment"
	if p.IsOpeningBalance() {
		kind = "opening_balance"
	}
	return why.ExplainBooked(l, &why.Booked{Kind: kind, Source: "payment/" + p.ID, At: p.At, Account: p.Account, Bucket: p.Bucket, Unit: journal.Unit(p.Currency),
		Amount: p.Amount, Reference: p.Reference, Detail: p.Method}), nil
}

// claim explains a payment that was taken back: claim/id/part.
func (s *Service) claim(ctx context.Context, tx store.Tx, rest string, l why.Language) (why.Answer, error) {
	id, _, _ := strings.Cut(rest, "/")
	c, err := s.Buckets(tx).Claim(ctx, id)
	if errors.Is(err, store.ErrNotFound) {
		return why.Answer{}, fault.Missing("id", "claim/"+id, "the receivable", "check the id")
	}
	if err != nil {
		return why.Answer{}, err
	}
	kind := "chargeback"
	if c.Kind == buckets.OpeningDebt || c.Kind.IsMovement() {
		kind = string(c.Kind)
	}
	return why.ExplainBooked(l, &why.Booked{Kind: kind, Source: "claim/" + c.ID + "/0", At: c.At, Account: c.Account, Bucket: c.Bucket, Unit: c.Unit,
		Amount: money.Amount(c.Amount), Reference: c.Payment, Reason: c.Reason}), nil
}

// correction explains usage that was priced again: correction/region/epoch/seq/version.
func (s *Service) correction(ctx context.Context, tx store.Tx, rest string, l why.Language) (why.Answer, error) {
	i := strings.LastIndexByte(rest, '/')
	place, ok := placeOf(rest[:max(i, 0)])
	period, idle := strings.CutSuffix(rest[:max(i, 0)], "/0/0")
	version, err := strconv.ParseUint(rest[i+1:], 10, 32)
	if !ok && !idle || err != nil {
		return why.Answer{}, fault.Bad("id", "correction/"+rest, "not a valid correction id", "use the source of a statement line, such as correction/north/1/17/2")
	}
	var rec ledger.Record
	account := ""
	if idle {
		place = ledger.Place{Region: period}
		account, err = s.accountOf(ctx, tx, period)
	} else if rec, err = s.corrected(ctx, tx, place); err == nil {
		account = rec.Entry.Account
	}
	if err != nil {
		return why.Answer{}, err
	}
	list, err := s.Corrections(tx).Of(ctx, account, 0, 1<<62, MaxEntries)
	if err != nil {
		return why.Answer{}, err
	}
	at := slices.IndexFunc(list, func(c rerating.Correction) bool { return c.Place == place && uint64(c.Version) == version })
	if at < 0 {
		return why.Answer{}, fault.Missing("id", "correction/"+rest, "the correction", "check the id")
	}
	c := &list[at]
	b := &why.Booked{Kind: "correction", Source: c.Source(), At: c.At, Account: c.Account, Subscription: c.Subscription, Unit: c.Unit, Amount: c.Refunded(),
		Session: c.Session.ID, Offering: c.Offering, OfferingID: c.Offering, Version: c.Version, Price: c.Price, Owed: c.Owed, Absorbed: c.Absorbed, Waive: c.Waived}
	for _, r := range c.Refunds {
		b.Back = append(b.Back, why.Payer{Entry: c.Source(), By: "correction", Bucket: r.Bucket, Unit: string(c.Unit), Amount: r.Amount.String()})
	}
	for _, u := range c.Units {
		if u.Lost == "" {
			b.Back = append(b.Back, why.Payer{Entry: c.Source(), By: "correction", Bucket: u.Bucket, Unit: string(u.Unit), Amount: strconv.FormatInt(u.Counts, 10)})
		}
	}
	if err := s.again(ctx, tx, b, rec.Entry, c); err != nil {
		return why.Answer{}, err
	}
	return why.ExplainBooked(l, b), nil
}

// accountOf is the account of a subscription's period, as its fee would name it: both the
// subscription's id and the component may have slashes.
func (s *Service) accountOf(ctx context.Context, tx store.Tx, period string) (string, error) {
	var ids []string
	for i := range period {
		if period[i] == '/' {
			ids = append(ids, period[:i])
		}
	}
	found, err := s.Accounts(tx).Subscriptions(ctx, ids)
	if err != nil {
		return "", fmt.Errorf("read subscriptions: %w", err)
	}
	if len(found) == 0 {
		return "", fault.Missing("id", "correction/"+period, "the subscription", "check the id")
	}
	return slices.MaxFunc(found, func(a, b accounts.Subscription) int { return len(a.ID) - len(b.ID) }).Account, nil
}

// corrected finds an entry that was corrected: one of the ledger, or one that came after
// its epoch's end.
func (s *Service) corrected(ctx context.Context, tx store.Tx, p ledger.Place) (ledger.Record, error) {
	rec, err := s.read(ctx, tx, p)
	if !fault.Is(err, fault.NotFound) {
		return rec, err
	}
	list, lateErr := s.Late(tx).LateEntries(ctx, p.Region, p.Epoch, max(p.Seq, 1)-1, 1)
	if lateErr != nil || len(list) == 0 || list[0].Seq != p.Seq {
		return rec, errors.Join(err, lateErr)
	}
	return list[0].Record, nil
}

// again has a correction's price computed again.
func (s *Service) again(ctx context.Context, tx store.Tx, b *why.Booked, e *journal.Entry, c *rerating.Correction) (err error) {
	list, err := s.Catalog(tx).Versions(ctx, c.Offering, max(c.Version, 1)-1, 1)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if len(list) == 1 && list[0].Offering.ID == c.Offering && list[0].Offering.Version == c.Version {
		b.Offering = list[0].Offering.Name
	}
	if b.Recomputed, err = s.Again(ctx, tx, c, e); errors.Is(err, rerating.ErrRecord) || fault.Is(err, fault.NotFound) {
		b.Unexplained, err = err.Error(), nil
	}
	return err
}
