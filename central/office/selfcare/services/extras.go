package services

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// Kinds of extras, as in their paths.
const (
	packs = "packs"
	turbo = "turbo"
)

// Extra is a pack, or a length of turbo.
type Extra struct {
	Name     string     `json:"name"`
	Quantity int64      `doc:"1 for a pack, seconds for turbo." json:"quantity"`
	Price    string     `doc:"The most that it costs. A discount or a cap may lower it." json:"price"`
	Currency string     `json:"currency"`
	Includes []Included `json:"includes,omitempty"`
	DownBps  int64      `doc:"The speed with turbo." json:"down_bps,omitempty"`

	Names tariff.Translations `doc:"The name in each language." json:"names,omitzero"`

	price money.Amount
}

// extras lists what a plan sells of a kind. It leaves out what costs nothing, or has no price without a destination.
func extras(o *tariff.Offering, kind string) (out []Extra) {
	plan, err := rating.Compile(o, rating.Env{NoTables: true})
	if err != nil {
		return nil // publishing has compiled it
	}
	cent := o.Currency.MinorUnit()
	for i := range o.Usage {
		u := &o.Usage[i]
		x := Extra{Name: u.Name, Names: u.Names, Currency: string(o.Currency), Includes: included(o, u.Name)}
		var quantities []int64
		switch {
		case u.Table != "" || len(u.Destinations) > 0:
		case kind == packs && len(x.Includes) > 0:
			quantities = []int64{1}
		case kind == turbo && u.Boosts():
			quantities, x.DownBps = turboTimes(u), turboSpeed(o)
		}
		for _, x.Quantity = range quantities {
			if most, err := plan.Dearest(i, x.Quantity); err == nil && most > 0 {
				most = min(most, cmp.Or(u.MaxEvent, most), cmp.Or(u.MaxPeriod, most))
				x.price = (most + cent - 1) / cent * cent
				x.Price = x.price.String()
				out = append(out, x)
			}
		}
	}
	return out
}

// turboTimes is half an hour, an hour and three hours, each rounded up to the steps in which the time is charged.
func turboTimes(u *tariff.Usage) []int64 {
	first, next := int64(0), int64(1)
	for i := range u.Rates {
		first, next = max(first, u.Rates[i].First), max(next, u.Rates[i].Next)
	}
	times := []int64{1800, 3600, 3 * 3600}
	for i, t := range times {
		times[i] = first + (max(t-first, 0)+next-1)/next*next
	}
	return slices.Compact(times)
}

func turboSpeed(o *tariff.Offering) int64 {
	for _, s := range o.Switches {
		i := slices.IndexFunc(o.Profiles, func(p tariff.NamedProfile) bool { return p.Name == s.Profile })
		if i >= 0 && len(s.When) == 1 && s.When[0].Kind == tariff.Turbo {
			_, down := o.Profiles[i].SpeedsOver(&o.Profile)
			return down
		}
	}
	return 0
}

func (s *service) listExtras(kind string) func(context.Context, *portal.Call, serviceRef) (api.List[Extra], error) {
	return func(ctx context.Context, _ *portal.Call, in serviceRef) (api.List[Extra], error) {
		return readLine(ctx, s, in.Subscription, func(_ context.Context, _ store.Tx, l *line) (api.List[Extra], error) {
			return api.List[Extra]{Items: append([]Extra{}, extras(l.plan, kind)...)}, nil
		})
	}
}

// Purchase names an Extra of the list.
type Purchase struct {
	Subscription string `json:"-" own:"subscription" path:"subscription"`
	Name         string `example:"speed pack" json:"name" maxLength:"200"`
	Quantity     int64  `doc:"The default is 1." json:"quantity,omitempty"`
	Price        string `doc:"The price that the customer was shown." example:"3.00" json:"price" maxLength:"30"`
}

func (s *service) buy(kind string) func(context.Context, store.Tx, *portal.Call, Purchase) (ServiceOrder, error) {
	return func(ctx context.Context, tx store.Tx, c *portal.Call, in Purchase) (out ServiceOrder, err error) {
		agreed, err := money.Parse(in.Price)
		if err != nil {
			return out, fault.Bad("price", in.Price, "this is not an amount", "copy the price from the list")
		}
		l, err := s.line(ctx, tx, in.Subscription)
		if err != nil {
			return out, err
		}
		if err := l.mayOrder(); err != nil {
			return out, err
		}
		list := extras(l.plan, kind)
		i := slices.IndexFunc(list, func(x Extra) bool { return x.Name == in.Name && x.Quantity == cmp.Or(in.Quantity, 1) })
		switch {
		case i < 0:
			return out, fault.Bad("name", in.Name, web.Mark("your plan does not offer this"), web.Mark("choose from the list"))
		case agreed < list[i].price:
			return out, fault.New(fault.Conflict, "price", in.Price, web.Mark("the price has changed"), web.Mark("check the new price and order again"))
		case l.awaits(feed.ActionBuy):
			return out, fault.New(fault.Conflict, "", "", web.Mark("your last purchase is still under way"), web.Mark("wait until that is done"))
		}
		o, err := s.Core.Orders.BuyTx(ctx, tx, orders.Purchase{Subscription: l.ID, Offering: l.Offering, Component: in.Name,
			Quantity: list[i].Quantity, MaxPrice: list[i].price, Reason: orderReason})
		c.Object, c.After = "subscription/"+l.ID, o.Order
		return orderOf(&o, ""), err
	}
}
