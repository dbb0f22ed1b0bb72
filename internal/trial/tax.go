package trial

import (
	"slices"
	"strings"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Tax is the tax in an event's cost. Amount is by how much the event changes the tax of all
// so far, so that the events' amounts add up to that of their total. A bundle's fee lists the codes and
// rates of its parts, separated by commas.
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
		v := versions[r.Version-1]
		var codes, percents []string
		var tax money.Amount
		known := true
		for _, part := range v.Split(r.Usage, 0, r.Cost) {
			code, _ := v.Earning(part.Name)
			if code == "" {
				continue
			}
			percent, ok := rates[code]
			if known = known && ok; !slices.Contains(codes, code) {
				codes, percents = append(codes, code), append(percents, percent.Text())
			}
			k := total{code, r.Currency}
			before := sums[k]
			sums[k] += part.Amount
			tax += money.Amount(percent.Included(int64(sums[k])) - percent.Included(int64(before)))
		}
		if len(codes) == 0 {
			return
		}
		if r.Tax = (&Tax{Code: strings.Join(codes, ", ")}); known {
			r.Tax.Percent, r.Tax.Amount = strings.Join(percents, ", "), tax.String()
		}
	}
}
