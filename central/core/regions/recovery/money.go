package recovery

import (
	"context"
	"fmt"

	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	centralfeed "meridian/central/core/feed"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

func (p *page) leases(ctx context.Context, items []item) error {
	states, err := p.Tables.Buckets(p.tx).Load(ctx, ids(items))
	if err != nil {
		return err
	}
	known := byID(states, func(s *buckets.State) string { return s.ID })
	return each(func(p *page, ctx context.Context, it item) (err error) {
		held, state := it.entity.(*feed.Lease), known[it.ID]
		if state == nil && it.ID == buckets.CashID(held.Account) {
			if state, err = p.openAccount(ctx, held); err != nil {
				return err
			}
		}
		if state == nil || state.Account != held.Account || state.Unit != held.Unit {
			p.report(KindBucket, it.ID, "The centre had changed this bucket of account %s, and no longer knows it. Check the account's balance.", held.Account)
			return nil
		}
		return p.lease(ctx, state, held, it.Version)
	})(p, ctx, items)
}

// openAccount opens an account that only the region knows, for a placeholder customer.
func (p *page) openAccount(ctx context.Context, held *feed.Lease) (*buckets.State, error) {
	made, err := p.Accounts.CreateCustomersTx(ctx, p.tx, []accounts.NewCustomer{{Kind: accounts.Individual, Name: "Recovered account " + held.Account}})
	if err != nil {
		return nil, err
	}
	if _, err := p.Accounts.OpenAccountsTx(ctx, p.tx,
		[]accounts.NewAccount{{ID: held.Account, Customer: made[0].ID, Currency: money.Currency(held.Unit)}}); err != nil {
		return nil, err
	}
	p.report(KindAccount, held.Account,
		"The account was opened after the backup. It now belongs to the placeholder customer %s: enter the customer's details.", made[0].ID)
	return &buckets.State{Bucket: buckets.Bucket{ID: held.Bucket, Account: held.Account, Unit: held.Unit}}, nil
}

// lease raises the centre's lease to the region's, and sends it again with a version that the region will accept.
func (p *page) lease(ctx context.Context, state *buckets.State, held *feed.Lease, version uint64) error {
	l, _ := state.Open(p.region, p.epoch)
	same := held.Granted == l.Totals.G && held.ReclaimTo == l.ReclaimTo && (state.Given || state.Home != p.region || held.Allowance == state.Allowance)
	if held.Granted <= l.Totals.G && (version < l.FeedVersion || version == l.FeedVersion && same) {
		return nil
	}
	p.adopted = true
	if held.ReclaimTo > l.ReclaimTo && held.ReclaimTo != buckets.MaxTotal {
		p.report(KindChargeback, state.Account, "The centre had reclaimed money of this account, usually for a "+
			"chargeback or a manual charge. Enter it again. Overrun and a lowered credit limit need nothing.")
	}
	var out buckets.Outcome
	if version >= l.FeedVersion || held.Granted > l.Totals.G {
		if err := p.adoptCredit(ctx, state, held, &out); err != nil {
			return err
		}
	}
	if err := p.bookExcess(ctx, state, l, held.Granted, &out); err != nil {
		return err
	}
	l.FeedVersion = max(l.FeedVersion, version)
	if state.ID == buckets.CashID(state.Account) && held.ReclaimTo != buckets.MaxTotal {
		if state.Allowance = max(state.Allowance, held.Allowance); state.Home == "" {
			state.Home = p.region
			l.TakeUp()
		}
	}
	announced := l.FeedVersion
	if state.Home == p.region {
		more, err := state.Rebalance(p.epoch, p.Now().UnixMicro())
		if err != nil {
			return err
		}
		out.Add(more)
	}
	if l.FeedVersion == announced {
		row, err := state.Announce(l)
		if err != nil {
			return err
		}
		out.Rows, out.Leases = append(out.Rows, row), append(out.Leases, *l)
	}
	return p.saveBucket(ctx, state, out)
}

// bookExcess adopts the region's granted total. The part that no credit explains becomes a claim, which the account's
// next credits settle before anything more is granted.
func (p *page) bookExcess(ctx context.Context, state *buckets.State, l *buckets.Lease, granted int64, out *buckets.Outcome) error {
	excess, err := state.AdoptGrant(l, granted)
	if err != nil || excess == 0 {
		return err
	}
	c := buckets.Claim{ID: "excess-" + p.NewID(), Bucket: state.ID, Account: state.Account, Unit: state.Unit, Kind: buckets.Excess,
		Amount: excess, At: p.Now().UnixMicro(), Reason: "held by region " + p.region + " after a restore of the centre"}
	if err := p.Tables.Buckets(p.tx).InsertClaim(ctx, c); err != nil {
		return fmt.Errorf("store the excess: %w", err)
	}
	state.Claims, out.Journals = append(state.Claims, c), append(out.Journals, c.Owed())
	if state.ID == buckets.CashID(state.Account) {
		p.report(KindExcess, state.Account, "The region holds money that no payment explains. Enter the account's payments again; they are not credited twice.")
	} else {
		p.report(KindBucket, state.ID, "The region was granted more than the centre has credited. The difference is in %s.",
			journal.RestoreExcess+state.Account)
	}
	return nil
}

func (p *page) saveBucket(ctx context.Context, state *buckets.State, out buckets.Outcome) error {
	st := p.Tables.Buckets(p.tx)
	if err := st.SaveBuckets(ctx, []buckets.Bucket{state.Bucket}); err != nil {
		return err
	}
	if err := st.SaveClaims(ctx, out.Claims); err != nil {
		return err
	}
	if err := st.SaveLeases(ctx, out.Leases); err != nil {
		return err
	}
	if err := p.Books.Post(ctx, p.tx, p.region, out.Journals); err != nil {
		return err
	}
	return p.Changes.Append(ctx, p.tx, centralfeed.As(centralfeed.Urgent, out.Rows)...)
}
