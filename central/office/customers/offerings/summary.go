package offerings

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/customers/offerings/naming"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

// Summary is one version of an offering, as far as a person needs it to choose a plan. The YAML has the rest.
type Summary struct {
	ID         string      `json:"id"`
	Version    uint32      `json:"version"`
	Name       string      `json:"name"`
	Currency   string      `json:"currency"`
	Service    string      `doc:"The main service, such as internet."                        json:"service"`
	ValidFrom  time.Time   `json:"valid_from,omitzero"`
	Fees       []Fee       `doc:"Recurring fees."                                            json:"fees,omitempty"       needs:"money:read"`
	SetupFees  []Fee       `doc:"Fees charged once, at activation."                          json:"setup_fees,omitempty" needs:"money:read"`
	DownBps    int64       `doc:"Download speed in bits per second. Absent means unlimited." json:"down_bps,omitempty"`
	UpBps      int64       `doc:"Upload speed in bits per second. Absent means unlimited."   json:"up_bps,omitempty"`
	Allowances []Allowance `json:"allowances,omitempty"`
	Usage      []Price     `doc:"Prices of usage beyond the allowances."                     json:"usage,omitempty"      needs:"money:read"`
	Promotions []Promotion `doc:"Promotions that have not ended."                            json:"promotions,omitempty" needs:"money:read"`

	IntoDebt     string `doc:"Which fees are charged although the balance lacks them." enum:"always,once" json:"into_debt,omitempty"`
	WholePeriods bool   `doc:"A pause refunds nothing, and the rest of the period in which it ends is free." json:"whole_periods,omitempty"`

	Parts []BundleShare `doc:"Of a bundle." json:"parts,omitempty"`

	Term minterm.MinimumTerm `doc:"That a sale begins." json:"term,omitzero"`
}

// BundleShare is a part of a bundle.
type BundleShare struct {
	Name    string `json:"name"`
	Percent string `doc:"Its share of the fee, such as 25%." json:"percent"`
	Without string `doc:"The offering on which the other parts go on when it ends. Absent if the whole bundle ends." json:"without,omitempty"`
}

// Every is a period of Count calendar units.
type Every struct {
	Count int    `json:"count"`
	Unit  string `enum:"day,week,half-month,month,year" json:"unit"`
}

// Fee is a recurring or one-time charge.
type Fee struct {
	Name  string `json:"name"`
	Price string `doc:"A decimal in the offering's currency." json:"price"`
	Every Every  `json:"every,omitzero"`
	Daily bool   `doc:"The price is taken in daily shares." json:"daily,omitempty"`
}

// Allowance is volume, time, events or money that the plan includes.
type Allowance struct {
	Name     string `json:"name"`
	Unit     string `enum:"bytes,seconds,events,money,units"                          json:"unit"`
	Amount   string `doc:"As in a catalog file, such as 50GB."                        json:"amount"`
	Quantity int64  `doc:"The amount in bytes, seconds or events, or in millionths."  json:"quantity"`
	Every    Every  `doc:"How often it is allocated. Absent means once."              json:"every,omitzero"`
	Pack     bool   `doc:"It is bought separately, and does not come with the plan."  json:"pack,omitempty"`
}

// Price is the price of one usage component.
type Price struct {
	Name   string `json:"name"`
	Unit   string `enum:"bytes,seconds,events,money,units"                                       json:"unit"`
	Price  string `doc:"A decimal in the offering's currency: the first rate that is not zero."  json:"price"`
	Per    string `doc:"The quantity that the price is for, such as 1GB."                        json:"per"`
	Varies bool   `doc:"Other rates, tiers, connection fees or limits apply too."                json:"varies,omitempty"`
}

// Promotion is a discount or a bonus.
type Promotion struct {
	Name    string    `json:"name"`
	Kind    string    `json:"kind"`
	Percent string    `doc:"The discount, such as 50%."                   json:"percent,omitempty"`
	Amount  string    `doc:"The amount off each charge."                  json:"amount,omitempty"`
	Periods int       `doc:"How many periods it lasts. Absent means all." json:"periods,omitempty"`
	Until   time.Time `json:"until,omitzero"`

	PartExtra bool `doc:"A first part-period is discounted on top of the periods." json:"part_extra,omitempty"`

	Term minterm.MinimumTerm `doc:"That a sale begins." json:"term,omitzero"`
}

// summarize describes a version as of now, in the reader's language.
func summarize(ctx context.Context, o *tariff.Offering, now time.Time) Summary {
	s := Summary{
		ID: o.ID, Version: o.Version, Name: naming.Of(ctx, o.Name, o.Names), Currency: string(o.Currency), Service: o.Service, ValidFrom: instant(o.ValidFrom),
		DownBps: o.Profile.DownBps, UpBps: o.Profile.UpBps, Term: minterm.Of(o.Term),
		IntoDebt: string(o.IntoDebt), WholePeriods: o.WholePeriods,
	}
	for _, r := range o.Recurring {
		s.Fees = append(s.Fees, Fee{
			Name: naming.Of(ctx, r.Name, r.Names), Price: r.ListPrice().String(), Every: everyOf(&r.Listed().Every),
			Daily: r.InShares(),
		})
		for _, p := range r.Parts {
			s.Parts = append(s.Parts, BundleShare{naming.Of(ctx, p.Name, p.Names), p.Percent.Text(), p.Without})
		}
	}
	for _, x := range o.OneTime {
		s.SetupFees = append(s.SetupFees, Fee{Name: naming.Of(ctx, x.Name, x.Names), Price: x.Price.String()})
	}
	for _, a := range o.Allowances {
		s.Allowances = append(s.Allowances, Allowance{
			Name: naming.Of(ctx, a.Name, a.Names), Unit: string(a.Unit), Amount: sheet.Quantity(a.Amount, a.Unit),
			Quantity: a.Amount, Every: everyOf(a.Every), Pack: a.SoldBy != "",
		})
	}
	for i := range o.Usage {
		if u := &o.Usage[i]; u.Priced() && !o.Aside(u.Name) {
			price := priceOf(u)
			price.Name = naming.Of(ctx, u.Name, u.Names)
			s.Usage = append(s.Usage, price)
		}
	}
	for _, p := range o.Promotions {
		if p.Until != 0 && p.Until <= now.Unix() || p.Offer != nil && p.Offer.Over(now.Unix()) {
			continue
		}
		x := Promotion{
			Name: naming.Of(ctx, p.Name, p.Names), Kind: string(p.Kind), Periods: p.Periods, Until: instant(p.Until),
			PartExtra: p.PartPeriod == tariff.PartExtra,
		}
		if x.Term = minterm.Of(p.Term); p.Percent > 0 {
			x.Percent = p.Percent.Text()
		}
		if p.Amount > 0 {
			x.Amount = p.Amount.String()
		}
		s.Promotions = append(s.Promotions, x)
	}
	return s
}

func priceOf(u *tariff.Usage) Price {
	prices, extras := []tariff.Price{}, u.MinEvent+u.MaxEvent+u.MinPeriod+u.MaxPeriod > 0 || u.Free != tariff.Free{}
	for _, r := range u.Rates {
		prices, extras = append(prices, r.Price), extras || r.Fee+r.MaxCost > 0
		for _, tier := range r.Tiers {
			prices = append(prices, tier.Price)
		}
	}
	p := tariff.Price{Per: u.Unit.Scale()}
	if i := slices.IndexFunc(prices, func(p tariff.Price) bool { return p.Amount > 0 }); i >= 0 {
		p = prices[i]
	}
	if u.Unit == tariff.Money { // a percentage is clearest as the price of 100
		if percent, ok := strings.CutSuffix(sheet.PriceText(p, u.Unit, ""), "%"); ok {
			return Price{Unit: string(u.Unit), Price: percent, Per: "100", Varies: extras || len(prices) > 1}
		}
	}
	return Price{Unit: string(u.Unit), Price: p.Amount.String(), Per: sheet.Quantity(p.Per, u.Unit), Varies: extras || len(prices) > 1}
}

func everyOf(p *tariff.Period) Every {
	if p == nil {
		return Every{}
	}
	return Every{Count: p.Count, Unit: string(p.Unit)}
}

// instant turns Unix seconds into a time, and 0 into the zero time.
func instant(seconds int64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

// State says whether an offering can be sold now.
type State string

// States of an offering.
const (
	OnSale    State = "on_sale"
	Scheduled State = "scheduled" // its first version, or its sale, has not started
	Withdrawn State = "withdrawn" // its sale is over; subscribers keep it
)

// current returns the version that a new subscriber gets now: the newest valid one. If none is valid, it is the last
// that has started, or else the newest. versions is in order and not empty.
func current(versions []tariff.Offering, now int64) (*tariff.Offering, State) {
	o := tariff.OnSale(tariff.Pointers(versions), now)
	switch sale := o.Eligibility; {
	case o.ValidFrom > now:
		return &versions[len(versions)-1], Scheduled
	case o.Ended(now), sale.Until != 0 && sale.Until <= now:
		return o, Withdrawn
	case sale.From > now:
		return o, Scheduled
	}
	return o, OnSale
}
