package accounts

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// Buyer is who takes an offering, and where. Holds are the offerings of the account's
// other subscriptions that are not terminated.
type Buyer struct {
	Account string
	Kind    CustomerKind
	Segment string
	Home    string
	Channel string // of the sale, "" = the office
	Holds   []tariff.Offering

	SelfCare *tariff.SelfCare // set by SetChannel; without it self-care sells nothing

	TakenOver bool // the contract was sold before: the dates of the sale are not asked

	Replaces *tariff.Offering // in a plan change, the subscription's present offering
}

// SetChannel sets the channel of the sale, and reads what its rules need.
func (b *Buyer) SetChannel(ctx context.Context, tx store.Tx, catalog Catalog, channel string) (err error) {
	b.Channel = channel
	if channel == tariff.SelfCareChannel && b.SelfCare == nil {
		b.SelfCare, err = catalog.SelfCareTx(ctx, tx)
	}
	return err
}

// eligibleInSelfCare reports why a customer may not choose an offering.
func eligibleInSelfCare(c *fault.Collector, field string, o *tariff.Offering, b *Buyer) {
	const closed = "the offering is not sold in channel " + tariff.SelfCareChannel
	if b.SelfCare == nil {
		c.Add(fault.Bad(field, o.ID, closed, "sell it in the office"))
		return
	}
	why := b.SelfCare.Forbids(o)
	c.Need(why == "", field, o.ID, why+", so customers cannot choose it", "sell it in the office")
	c.Need(b.Replaces.GoesOnAs(o.ID) || b.SelfCare.Lists(o), field, o.ID, closed,
		"add self-care to its eligibility.channels, or choose another offering")
}

// Eligible reports, under a field, why an offering may not be sold to a buyer at an
// instant (Unix seconds): its regions, the dates of its sale unless the contract is taken
// over, customer types, segments and channels, that a company's own price is that
// company's, and the offerings that have to be held with it, or must not be, whichever of
// the two says so. A bundle has promised the offerings on which its parts go on, so their
// eligibility is not asked of its subscribers.
func Eligible(c *fault.Collector, field string, o *tariff.Offering, b *Buyer, now int64) {
	e := &o.Eligibility
	if b.Replaces.GoesOnAs(o.ID) {
		e = &tariff.Eligibility{}
	}
	date := func(at int64) string { return time.Unix(at, 0).UTC().Format(time.RFC3339) }
	among := func(list []string, value, what, remedy string) {
		c.Need(len(list) == 0 || slices.Contains(list, value), field, o.ID, what, remedy+strings.Join(list, ", ")+", or choose another offering")
	}
	among(e.Regions, b.Home, "the offering is not sold in region "+b.Home, "sell it in ")
	c.Need(b.TakenOver || now >= e.From, field, o.ID, "the sale of the offering begins at "+date(e.From), "wait until then, or choose another offering")
	c.Need(b.TakenOver || e.Until == 0 || now < e.Until, field, o.ID, "the sale of the offering ended at "+date(e.Until), "choose another offering")
	c.Need(o.Company == "" || o.Company == b.Account, field, o.ID, "the offering is a special price for account "+o.Company+" only", "choose offering "+o.PriceOf)
	c.Need(b.Replaces == nil || !b.Replaces.Access() || o.Access(), field, o.ID, "the offering is not network access, so it cannot replace a plan that is",
		"choose a plan with network access, or add this offering as another service")
	kind := tariff.Person
	if b.Kind == Company {
		kind = tariff.Company
	}
	among(e.CustomerTypes, kind, "the offering is not sold to a customer of type "+kind, "sell it to ")
	among(e.Segments, b.Segment, "the offering is not sold to customers of segment "+cmp.Or(b.Segment, "(none)"), "sell it to ")
	channel := cmp.Or(b.Channel, tariff.OfficeChannel)
	if channel == tariff.SelfCareChannel && !b.TakenOver {
		eligibleInSelfCare(c, field, o, b)
	} else {
		among(e.Channels, channel, "the offering is not sold in channel "+channel, "set channel to one of ")
	}
	for _, r := range o.Requirements() {
		c.Need(r.MetBy(b.Holds), field, o.ID, "the offering requires "+r.String(), "subscribe the account to it first")
	}
	for i := range b.Holds {
		h := &b.Holds[i]
		c.Need(!slices.ContainsFunc(o.Excludes, h.Is) && !slices.ContainsFunc(h.Excludes, o.Is), field, o.ID, "the offering cannot be combined with offering "+h.ID, "terminate that subscription first, or choose another offering")
	}
}

// BuyerTx reads who an account's customer is and what it holds, but for one
// subscription ("" = none) whose offering is to be replaced, for a sale in a region and channel.
func BuyerTx(ctx context.Context, tx store.Tx, st Store, catalog Catalog, account, home, channel, but string) (*Buyer, error) {
	b := &Buyer{Account: account, Home: home}
	if err := b.SetChannel(ctx, tx, catalog, channel); err != nil {
		return nil, err
	}
	found, err := st.Accounts(ctx, []string{account})
	if err != nil {
		return nil, fmt.Errorf("read account %s: %w", account, err)
	}
	if len(found) == 1 {
		people, err := st.Customers(ctx, []string{found[0].Customer})
		if err != nil {
			return nil, fmt.Errorf("read customer %s: %w", found[0].Customer, err)
		}
		if len(people) == 1 {
			b.Kind, b.Segment = people[0].Kind, people[0].Segment
		}
	}
	held, err := readHoldings(ctx, st, account)
	if err != nil {
		return nil, err
	}
	for _, id := range held.offerings {
		o, err := catalog.Latest(ctx, tx, "offering", id)
		if err != nil {
			return nil, err
		}
		others := held.count[id]
		if held.of[but] == id {
			b.Replaces, others = &o, others-1
		}
		if others > 0 {
			b.Holds = append(b.Holds, o)
		}
	}
	return b, nil
}
