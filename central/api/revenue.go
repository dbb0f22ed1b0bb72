package api

import (
	"context"
	"net/http"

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
func (a *API) getPartners(r *http.Request) (any, error) {
	q := r.URL.Query()
	list, err := a.Revenue.Partners(r.Context(), q.Get("from"), q.Get("to"))
	if err != nil {
		return nil, err
	}
	out := make([]partnerBody, len(list))
	for i, p := range list {
		out[i] = partnerBody{Partner: p.Partner, Currency: string(p.Unit), Offering: p.Offering, Version: p.Version, Component: p.Component,
			Charged: p.Charged.String(), Percent: p.Percent.Text(), Amount: p.Part.String()}
	}
	return map[string]any{"partners": out}, nil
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

// rateBody is a rate of a tax code. Of several from one day the newest holds.
type rateBody struct {
	Code     string `json:"code"`
	Percent  string `json:"percent"`
	From     string `json:"from,omitempty"` // "" = from the beginning
	SetAt    string `json:"set_at,omitempty"`
	Operator string `json:"operator,omitempty"`
}

func rateOf(r revenue.TaxRate) rateBody {
	return rateBody{Code: r.Code, Percent: r.Percent.Text(), From: r.Day(), SetAt: instant(r.SetAt), Operator: r.Operator}
}

// getTaxes lists the table of tax codes with its history.
func (a *API) getTaxes(r *http.Request) (any, error) {
	list, err := a.Revenue.TaxRates(r.Context())
	out := make([]rateBody, len(list))
	for i := range list {
		out[i] = rateOf(list[i])
	}
	return map[string]any{"rates": out}, err
}

// setTax sets a code's rate from a day on.
func (a *API) setTax(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var b rateBody
	if err := decode(r.body, &b); err != nil {
		return outcome{}, err
	}
	set, err := a.Revenue.SetTaxTx(ctx, tx, b.Code, b.Percent, b.From, r.operator.ID)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "tax/" + set.Code, after: rateOf(set)}, nil
}
