package trial

import (
	"meridian/internal/money"
	"meridian/internal/tariff"
)

// Tax is the tax in an event's cost. Amount is by how much the event changes the tax of all
// so far, so that the events' amounts add up to that of their total.
type Tax struct {
	Code    string `json:"code"`
	Percent string `json:"percent,omitempty"` // "" = the code's rate was not given
	Amount  string `json:"amount,omitempty"`
}

// Taxes tells the tax in what events cost, by the rates of tax codes. Prices include it.
func (t *Trial) Taxes(rated []Rated, rates map[string]tariff.Percent) {
	tax := t.taxer(rates)
	for i := range rated {
		tax(&rated[i])
	}
}

// taxer returns a function that adds the tax to one result after another.
func (t *Trial) taxer(rates map[string]tariff.Percent) func(*Rated) {
	type total struct{ code, currency string }
	sums := map[total]money.Amount{}
	return func(r *Rated) {
		versions := t.offerings[r.Offering]
		if r.Version == 0 || int(r.Version) > len(versions) {
			return
		}
		code, _ := versions[r.Version-1].Earning(r.Usage)
		if code == "" {
			return
		}
		r.Tax = &Tax{Code: code}
		if percent, ok := rates[code]; ok {
			k := total{code, r.Currency}
			before := sums[k]
			sums[k] += r.Cost
			r.Tax.Percent, r.Tax.Amount = percent.Text(), money.Amount(percent.Included(int64(sums[k]))-percent.Included(int64(before))).String()
		}
	}
}
