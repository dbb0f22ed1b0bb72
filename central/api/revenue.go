package api

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/statements/revenue"
)

// partnerBody is what a partner gets of what a component charged in a span of days.
type partnerBody struct {
	Partner   string `json:"partner"`
	Currency  string `json:"currency"`
	Offering  string `json:"offering"`
	Version   uint32 `json:"version"`
	Component string `json:"component"`
	Charged   string `json:"charged"`
	Percent   string `json:"percent"`
	Amount    string `json:"amount"`
}

// getPartners tells partners' parts from one day on and before another.
func (a *API) getPartners(ctx context.Context, _ *Call, in partnersQuery) (partnersResponse, error) {
	list, err := a.Revenue.Partners(ctx, in.From, in.To)
	if err != nil {
		return partnersResponse{}, err
	}
	out := make([]partnerBody, len(list))
	for i, p := range list {
		out[i] = partnerBody{Partner: p.Partner, Currency: string(p.Unit), Offering: p.Offering, Version: p.Version, Component: p.Component,
			Charged: p.Charged.String(), Percent: p.Percent.Text(), Amount: p.Part.String()}
	}
	return partnersResponse{Partners: out}, nil
}

// taxBody is the tax in what was charged: prices include it.
type taxBody struct {
	Code     string `json:"code"`
	Percent  string `json:"percent,omitempty"` // "" = the code had no rate
	Currency string `json:"currency"`
	Charged  string `json:"charged"`
	Tax      string `json:"tax"`
	Net      string `json:"net"`
}

func taxesOf(list []revenue.Tax) []taxBody {
	out := make([]taxBody, len(list))
	for i, t := range list {
		out[i] = taxBody{Code: t.Code, Currency: string(t.Unit), Charged: t.Charged.String(), Tax: t.Tax.String(), Net: (t.Charged - t.Tax).String()}
		if t.Known {
			out[i].Percent = t.Percent.Text()
		}
	}
	return out
}

// RateBody is a rate of a tax code. Of several from one day the newest holds.
type RateBody struct {
	Code     string `flag:",required" help:"the tax {code}, as price components name it" json:"code"`
	Percent  string `flag:",required" help:"the {rate}, such as 20%" json:"percent"`
	From     string `help:"first {day} of the rate, such as 2027-01-01, in each offering's time zone" json:"from,omitempty"` // "" = from the beginning
	SetAt    string `json:"set_at,omitempty"`
	Operator string `json:"operator,omitempty"`
}

func rateOf(r revenue.TaxRate) RateBody {
	return RateBody{Code: r.Code, Percent: r.Percent.Text(), From: r.Day(), SetAt: instant(r.SetAt), Operator: r.Operator}
}

// getTaxes lists the table of tax codes with its history.
func (a *API) getTaxes(ctx context.Context, _ *Call, _ struct{}) (ratesResponse, error) {
	list, err := a.Revenue.TaxRates(ctx)
	out := make([]RateBody, len(list))
	for i := range list {
		out[i] = rateOf(list[i])
	}
	return ratesResponse{Rates: out}, err
}

// setTax sets a code's rate from a day on.
func (a *API) setTax(ctx context.Context, tx store.Tx, c *Call, in RateBody) (RateBody, error) {
	set, err := a.Revenue.SetTaxTx(ctx, tx, in.Code, in.Percent, in.From, c.User.ID)
	if err != nil {
		return RateBody{}, err
	}
	c.Object = "tax/" + set.Code
	return rateOf(set), nil
}
