package live

import (
	"context"
	"net/netip"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/addrlist"
	"meridian/internal/pure/region/pool"
	"meridian/internal/setting/flowrule"
	"meridian/internal/setting/reply"
)

// The addresses of a line that ends stay blocked on the routers' lists. Their settings go to the region with the order,
// and have no effect there until the line has ended. So a region that is cut off blocks them in time too.

// endedAddress is an address or prefix that is blocked, because its line has ended.
type endedAddress struct {
	Address      string `json:"address" needs:"personal:read"`
	Subscription string `json:"subscription"`
	Login        string `json:"login,omitempty" needs:"personal:read"`
}

type endedRequest struct {
	api.Page
	ID string `json:"-" path:"id"`
}

type releaseRequest struct {
	ID      string `json:"-" path:"id"`
	Address string `doc:"As the list gives it." json:"address" maxLength:"60"`
}

func (s service) endedAddressRoutes() {
	s.Core.Changes.Subscribe(s.followEnds)
	list := nasOp("address-list/ended", "list-ended-addresses", "List the addresses that are blocked after a line's end",
		access.NetworkRead)
	list.And = []access.Permission{access.PersonalRead}
	readtx.Get(s.Env, list, s.listEnded)
	api.Post(s.API, nasOp("address-list/release", "release-ended-address", "Stop blocking the address of an ended line",
		access.NASWrite), s.releaseEnded)
}

func endedRef(region string, p netip.Prefix) feed.SettingRef {
	return feed.SettingRef{Kind: addrlist.KindEnded, Region: region, Key: p.String()}
}

// hostPrefix returns nothing for an empty address.
func hostPrefix(address string) []netip.Prefix {
	a, err := netip.ParseAddr(address)
	if err != nil {
		return nil
	}
	return []netip.Prefix{netip.PrefixFrom(a, a.BitLen())}
}

// followEnds is an observe.Observer.
func (s service) followEnds(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var ends []string
	var given []feed.SettingRef
	for i := range changes {
		switch c := &changes[i]; c.Kind {
		case observe.OrderPlaced, observe.OrderExecuted:
			if c.Action == string(feed.ActionTerminate) {
				ends = append(ends, c.Order)
			}
		case observe.SubscriptionCreated, observe.AddressChanged:
			for _, p := range slices.Concat(hostPrefix(c.Address), hostPrefix(c.FormerAddress)) {
				given = append(given, endedRef(c.Region, p))
			}
		default:
		}
	}
	if len(ends)+len(given) == 0 {
		return nil
	}
	lists, err := regionsettings.List[addrlist.Settings](ctx, tx, addrlist.Kind)
	if err != nil || len(lists) == 0 {
		return err
	}
	for _, ref := range given {
		if err := regionsettings.Delete(ctx, s.Env, tx, ref); err != nil {
			return err
		}
	}
	placed, err := s.DB.Orders(tx).Get(ctx, ends)
	for i := 0; err == nil && i < len(placed); i++ {
		err = s.blockEnded(ctx, tx, lists, placed[i].Subscription, placed[i].Cause == orders.ByTakeover)
	}
	return err
}

// blockEnded blocks those addresses of a line that are on a list. If the line goes back to its old billing system, it
// undoes what an earlier order has blocked.
func (s service) blockEnded(
	ctx context.Context, tx store.Tx, lists []regionsettings.Item[addrlist.Settings], id string, goesBack bool,
) error {
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", id)
	if err != nil {
		return err
	}
	prefixes := hostPrefix(sub.Address)
	own, err := regionsettings.Get[reply.Extra](ctx, tx, feed.SettingRef{Kind: reply.KindSubscription, Key: id})
	if own != nil {
		prefixes = append(prefixes, pool.PrefixesIn(own.Attributes)...)
	}
	for _, p := range prefixes {
		listed := slices.ContainsFunc(lists, func(l regionsettings.Item[addrlist.Settings]) bool {
			return l.Region == sub.Home && l.Value.Covers(p)
		})
		switch {
		case err != nil, !listed:
		case goesBack:
			err = regionsettings.Delete(ctx, s.Env, tx, endedRef(sub.Home, p))
		default:
			err = regionsettings.Put(ctx, s.Env, tx, endedRef(sub.Home, p), addrlist.Ended{Subscription: id})
		}
	}
	return err
}

func (s service) listEnded(ctx context.Context, tx store.Tx, c *api.Call, in endedRequest) (none api.List[endedAddress], _ error) {
	ref, list, err := s.loadAddressList(ctx, tx, c, in.ID)
	if err != nil || list == nil {
		return api.List[endedAddress]{Items: []endedAddress{}}, err
	}
	all, err := regionsettings.List[addrlist.Ended](ctx, tx, addrlist.KindEnded)
	if err != nil {
		return none, err
	}
	var prefixes, owners []string
	for _, x := range all {
		if p, err := netip.ParsePrefix(x.Key); err == nil && x.Region == ref.Region && list.Covers(p) {
			prefixes, owners = append(prefixes, x.Key), append(owners, x.Value.Subscription)
		}
	}
	rows, err := db.Rows[endedAddress](ctx, tx, "list ended addresses", `SELECT t.address, t.subscription, s.login
		FROM unnest($1::TEXT[], $2::TEXT[]) AS t (address, subscription) JOIN published.subscriptions AS s ON s.id = t.subscription
		WHERE s.terminated AND t.address > $3 ORDER BY t.address LIMIT $4`, prefixes, owners, in.After, in.Limit+1)
	return api.ListOf(rows, in.Limit, func(x endedAddress) string { return x.Address }), err
}

func (s service) releaseEnded(ctx context.Context, tx store.Tx, c *api.Call, in releaseRequest) (out endedAddress, _ error) {
	nas, err := s.getNAS(ctx, tx, c, nasRequest{in.ID})
	if err != nil {
		return out, err
	}
	p, err := flowrule.ParsePrefix(in.Address)
	if err != nil {
		return out, fault.Bad("address", in.Address, "it "+err.Error(), flowrule.PrefixRemedy)
	}
	ended, err := regionsettings.Get[addrlist.Ended](ctx, tx, endedRef(nas.Region, p))
	if err != nil {
		return out, err
	}
	if ended == nil {
		return out, fault.Missing("address", in.Address, "the blocked address", "choose one from the list")
	}
	c.Object, c.Stored = "nas/"+in.ID, endedAddress{Subscription: ended.Subscription}
	out = endedAddress{Address: p.String(), Subscription: ended.Subscription}
	return out, regionsettings.Delete(ctx, s.Env, tx, endedRef(nas.Region, p))
}
