// Package dealers attributes sales to dealers, affiliates and referring customers, accrues commission, and closes
// monthly statements. See docs/office/leads.md.
package dealers

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const maxMonths = 120

// Rule is the commission for one sale.
type Rule struct {
	Offering string `doc:"Leave it out for every offering without a rule of its own." json:"offering,omitempty" maxLength:"200"`
	Fixed    string `doc:"The amount for each activation." json:"fixed,omitempty" maxLength:"30"`
	Percent  string `doc:"The share of a new account's payments, such as 7.5." json:"percent,omitempty" maxLength:"30"`
	Months   int    `doc:"For how long after the activation payments earn the share." json:"months,omitempty"`
}

// parse reports faults under the prefix path.
func (r Rule) parse(path string, currency money.Currency) (money.Amount, tariff.Percent, error) {
	var problems fault.Collector
	fixed, ok := parseAmount(cmp.Or(r.Fixed, "0"), currency)
	problems.Need(ok && fixed >= 0, path+"fixed", r.Fixed, "this is not a valid amount", "write a number such as 25.00")
	ppm, err := sheet.ParsePercent(strings.TrimSuffix(cmp.Or(r.Percent, "0"), "%") + "%")
	percent := tariff.Percent(ppm)
	problems.Need(err == nil && percent >= 0 && percent <= tariff.Hundred, path+"percent", r.Percent,
		"this is not a valid percentage", "write a number from 0 to 100")
	problems.Need(r.Months >= 0 && r.Months <= maxMonths && (percent == 0 || r.Months > 0), path+"months", fmt.Sprint(r.Months),
		"a share of payments needs a number of months", "write a number from 1 to 120")
	return fixed, percent, problems.Err()
}

func parseAmount(text string, currency money.Currency) (money.Amount, bool) {
	a, err := money.Parse(text)
	return a, err == nil && a >= -tariff.MaxPrice && a <= tariff.MaxPrice && a%invoices.MinorUnit(currency) == 0
}

// Terms are the part of a dealer that can change.
type Terms struct {
	Name     string `json:"name" maxLength:"200"`
	Kind     string `doc:"The default is dealer. It is only a label." enum:"dealer,affiliate" json:"kind,omitempty"`
	Disabled bool   `doc:"New leads and orders cannot use the code. Earlier sales keep earning." json:"disabled,omitempty"`
	Rules    []Rule `doc:"A sale keeps the rule that held at its activation." json:"rules,omitempty" maxItems:"50"`
}

// rule returns the zero Rule if none applies.
func (t *Terms) rule(offering string) Rule {
	for _, id := range []string{offering, ""} {
		if i := slices.IndexFunc(t.Rules, func(r Rule) bool { return r.Offering == id }); i >= 0 {
			return t.Rules[i]
		}
	}
	return Rule{}
}

// Dealer is a dealer or an affiliate.
type Dealer struct {
	Code string `json:"code"`
	Terms
	Currency money.Currency `json:"currency"`
	Link     string         `doc:"Absent without a public address, or while the public form is off." json:"link,omitempty"`
	Accrued  string         `doc:"Commission that is on no statement yet." json:"accrued"`
	Unpaid   string         `doc:"The sum of the statements that wait for payment." json:"unpaid"`
}

func (s *Service) readDealers(ctx context.Context, tx store.Tx, where string, args ...any) ([]Dealer, error) {
	type row struct {
		Dealer
		OpenSum, DueSum money.Amount
	}
	link, err := s.links(ctx, tx)
	if err != nil {
		return nil, err
	}
	rows, err := db.Rows[row](ctx, tx, "read dealers", `SELECT code, name, kind, currency, disabled, rules,
			(SELECT coalesce(sum(amount), 0)::INT8 FROM dealer_commissions WHERE dealer = d.code AND month = '') AS open_sum,
			(SELECT coalesce(sum(total), 0)::INT8 FROM dealer_statements WHERE dealer = d.code AND state = 'due') AS due_sum
		FROM dealers AS d WHERE `+where, args...)
	return db.Column(rows, func(r row) Dealer {
		r.Link, r.Accrued, r.Unpaid = link(r.Code), invoices.AmountText(r.OpenSum, r.Currency), invoices.AmountText(r.DueSum, r.Currency)
		return r.Dealer
	}), err
}

func errNoDealer(code string) error {
	return fault.Missing("code", code, "the dealer", "choose one from the list of dealers")
}

// loadDealer reads a dealer without the link and the sums.
func loadDealer(ctx context.Context, tx store.Tx, code string) (Dealer, error) {
	found, err := db.Rows[Dealer](ctx, tx, "read a dealer", `SELECT code, name, kind, currency, disabled, rules FROM dealers WHERE code = $1`, code)
	if err != nil {
		return Dealer{}, err
	}
	if len(found) == 0 {
		return Dealer{}, errNoDealer(code)
	}
	return found[0], nil
}

type byCode struct {
	Code string `json:"-" path:"code"`
}

func (s *Service) getDealer(ctx context.Context, tx store.Tx, _ *api.Call, in byCode) (Dealer, error) {
	found, err := s.readDealers(ctx, tx, `code = $1`, in.Code)
	if err != nil {
		return Dealer{}, err
	}
	if len(found) == 0 {
		return Dealer{}, errNoDealer(in.Code)
	}
	return found[0], nil
}

type dealerFilter struct{ api.Page }

func (s *Service) listDealers(ctx context.Context, tx store.Tx, _ *api.Call, in dealerFilter) (api.List[Dealer], error) {
	after := ""
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[Dealer]{}, err
	}
	found, err := s.readDealers(ctx, tx, `code > $1 ORDER BY code LIMIT $2`, after, in.Limit+1)
	return api.ListOf(found, in.Limit, func(d Dealer) string { return db.Cursor(d.Code) }), err
}

// NewDealer is the request of POST /v1/dealers.
type NewDealer struct {
	Code     string         `doc:"3 to 20 Latin letters and digits." json:"code" maxLength:"100"`
	Currency money.Currency `doc:"Only accounts in this currency earn commission. The default is the installation's." json:"currency,omitempty"`
	Terms
}

func (s *Service) createDealer(ctx context.Context, tx store.Tx, c *api.Call, in NewDealer) (Dealer, error) {
	d := Dealer{Code: Normalize(in.Code), Currency: cmp.Or(in.Currency, s.env.Installation.Currency), Terms: in.Terms}
	var problems fault.Collector
	problems.Need(dealerCode.MatchString(d.Code), "code", in.Code, "the code is not valid", "use 3 to 20 Latin letters and digits")
	problems.Need(d.Currency.Validate() == nil, "currency", string(d.Currency), "the currency is not valid", "give a code such as EUR")
	if err := problems.Err(); err != nil {
		return Dealer{}, err
	}
	if _, err := loadDealer(ctx, tx, d.Code); err == nil {
		return Dealer{}, fault.New(fault.Exists, "code", d.Code, "another dealer has this code", "choose another code")
	} else if !fault.Is(err, fault.NotFound) {
		return Dealer{}, err
	}
	return s.saveDealer(ctx, tx, c, &d)
}

type dealerChange struct {
	Code string `json:"-" path:"code"`
	Terms
}

func (s *Service) changeDealer(ctx context.Context, tx store.Tx, c *api.Call, in dealerChange) (Dealer, error) {
	d, err := loadDealer(ctx, tx, in.Code)
	if err != nil {
		return d, err
	}
	c.Before, d.Terms = d.Terms, in.Terms
	return s.saveDealer(ctx, tx, c, &d)
}

func (s *Service) saveDealer(ctx context.Context, tx store.Tx, c *api.Call, d *Dealer) (Dealer, error) {
	named := db.Column(d.Rules, func(r Rule) string { return r.Offering })
	known, err := db.Values[string](ctx, tx, "check offerings", `SELECT DISTINCT id FROM published.offerings WHERE id = ANY($1::TEXT[])`, named)
	if err != nil {
		return Dealer{}, err
	}
	d.Name, d.Kind = strings.Join(strings.Fields(d.Name), " "), cmp.Or(d.Kind, "dealer")
	var problems fault.Collector
	problems.Need(d.Name != "", "name", "", "this field is required", "fill it in")
	for i, r := range d.Rules {
		path := fmt.Sprintf("rules[%d].", i)
		problems.Need(r.Offering == "" || slices.Contains(known, r.Offering), path+"offering", r.Offering, "the plan does not exist", "choose a published plan")
		problems.Need(!slices.Contains(named[:i], r.Offering), path+"offering", r.Offering, "two rules are for the same plan", "remove one of them")
		fixed, percent, err := r.parse(path, d.Currency)
		if err != nil {
			problems.Add(err)
		}
		d.Rules[i].Fixed, d.Rules[i].Percent = invoices.AmountText(fixed, d.Currency), invoices.RateText(percent)
	}
	rules, err := json.Marshal(append([]Rule{}, d.Rules...))
	if err = cmp.Or(problems.Err(), err); err != nil {
		return Dealer{}, err
	}
	if _, err := db.Exec(ctx, tx, "save a dealer", `INSERT INTO dealers (code, name, kind, currency, disabled, rules) VALUES ($1, $2, $3, $4, $5, $6::JSONB)
		ON CONFLICT (code) DO UPDATE SET name = excluded.name, kind = excluded.kind, disabled = excluded.disabled, rules = excluded.rules`,
		d.Code, d.Name, d.Kind, string(d.Currency), d.Disabled, string(rules)); err != nil {
		return Dealer{}, err
	}
	c.Object, c.After = "dealer/"+d.Code, d.Terms
	return s.getDealer(ctx, tx, c, byCode{d.Code})
}
