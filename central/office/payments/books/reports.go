package books

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs/monthend"
	"meridian/internal/pure/journal"
)

type entityQuery struct {
	DateRange
	Entity string `doc:"Only this legal entity." json:"-" maxLength:"64" query:"entity"`

	WithoutMonthEnd bool `doc:"Leave out the month-end entries." json:"-" query:"without_month_end"`
}

// TrialBalanceRow is one account in one currency. The amounts are exact, so they may have up to six decimals.
type TrialBalanceRow struct {
	Currency      string `json:"currency"`
	Account       string `json:"account,omitempty"`
	Name          string `json:"name,omitempty"`
	OpeningDebit  string `json:"opening_debit"`
	OpeningCredit string `json:"opening_credit"`
	Debit         string `json:"debit"`
	Credit        string `json:"credit"`
	ClosingDebit  string `json:"closing_debit"`
	ClosingCredit string `json:"closing_credit"`
}

// columns are the amounts of a report's row.
type columns [7]sum

func (c columns) plus(o columns) columns {
	for i := range c {
		c[i] = c[i].plus(o[i])
	}
	return c
}

func (c columns) texts(currency string) []string {
	return db.Column(c[:], func(a sum) string { return a.text(currency) })
}

func (c columns) zero() bool {
	return !slices.ContainsFunc(c[:], func(a sum) bool { return a.sign() != 0 })
}

func (s *service) trialBalance(ctx context.Context, _ *api.Call, in entityQuery) (Report[TrialBalanceRow], error) {
	return s.balancesOf(ctx, in, func(all []total) []total { return all })
}

// balancesOf is the trial balance of the totals as adjust returns them.
func (s *service) balancesOf(
	ctx context.Context, in entityQuery, adjust func([]total) []total,
) (Report[TrialBalanceRow], error) {
	out, err := begin[TrialBalanceRow](ctx, s, in.DateRange)
	if err != nil {
		return out, err
	}
	v, err := view(ctx, s, &out, in)
	type key struct{ currency, account string }
	opening, moved := map[key]sum{}, map[key]turnover{}
	for _, t := range adjust(v.totals) {
		k := key{t.Currency, rolledUp(t.Account)}
		if t.Before {
			opening[k], t.Debit, t.Credit = opening[k].plus(t.balance()), sum{}, sum{}
		}
		moved[k] = moved[k].plus(t.Debit, t.Credit)
	}
	row := func(currency string, a chartAccount, c columns) TrialBalanceRow {
		t := c.texts(currency)
		return TrialBalanceRow{currency, a.account, a.name, t[0], t[1], t[2], t[3], t[4], t[5]}
	}
	names, totals := accountChart(chart()), map[string]columns{}
	order := func(a, b key) int {
		return cmp.Or(cmp.Compare(a.currency, b.currency), names.compare(a.account, b.account))
	}
	for _, k := range slices.SortedFunc(maps.Keys(moved), order) {
		c := columns{2: moved[k].debit, 3: moved[k].credit}
		c[0], c[1] = opening[k].sides()
		c[4], c[5] = opening[k].plus(c[2]).minus(c[3]).sides()
		if !c.zero() {
			out.Items, totals[k.currency] = append(out.Items, row(k.currency, names.find(k.account), c)), totals[k.currency].plus(c)
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(totals)) {
		out.Totals = append(out.Totals, row(currency, chartAccount{}, totals[currency]))
	}
	return out, err
}

// BranchRow is the revenue and cash of one region of a legal entity, in one currency.
type BranchRow struct {
	Currency   string `json:"currency"`
	Entity     string `json:"entity,omitempty"`
	EntityName string `json:"entity_name,omitempty"`
	Region     string `doc:"Absent for what belongs to no region, such as payouts to partners." json:"region,omitempty"`
	Charged    string `doc:"Charges less credits, with tax." json:"charged"`
	Tax        string `doc:"The tax in charged, whether it is invoiced or accrued." json:"tax"`
	Partners   string `doc:"The partners' shares." json:"partner_shares"`
	Revenue    string `doc:"The ledger's income: charged and other income, less tax and partners' shares." json:"revenue"`
	Late       string `doc:"The part of revenue that is dated in an earlier, closed period." json:"late"`
	Received   string `doc:"Payments less chargebacks." json:"received"`
	PaidOut    string `doc:"Payouts to customers and partners." json:"paid_out"`
	Other      string `doc:"Expired balances, and usage that the provider bears." json:"other_income"`
}

// branchColumns returns charged, tax, partners' shares, late revenue, received, paid out and other income. Without
// month-end entries, other income counts as charged.
func branchColumns(t total, withMonthEnd bool) (c columns) {
	switch cash := t.Account == journal.Cash || t.Account == rolledUp(journal.RegionCash) || isChannelAccount(t.Account); {
	case cash && (t.Kind == "payout" || t.Kind == payoutKind || t.Kind == sellerPayoutKind):
		return columns{5: t.balance().negated()}
	case cash:
		return columns{4: t.balance()}
	case withMonthEnd && t.Account == journal.OverrunAbsorbed:
		return columns{0: t.balance().negated(), 6: t.balance()}
	case withMonthEnd && t.Account == journal.RevenueExpired:
		c[6] = t.balance().negated()
	case !strings.HasPrefix(t.Account, "income/"):
		return c
	case t.Account == taxIncluded:
		c[1] = t.balance()
	case t.Kind == shareKind, t.Kind == sellerShareKind:
		c[2] = t.balance()
	default:
		c[0] = t.balance().negated()
	}
	if t.Late {
		c[3] = t.balance().negated()
	}
	return c
}

func (s *service) branches(ctx context.Context, _ *api.Call, in entityQuery) (Report[BranchRow], error) {
	out, err := begin[BranchRow](ctx, s, in.DateRange)
	if err != nil {
		return out, err
	}
	v, err := view(ctx, s, &out, in)
	rows, totals := map[[3]string]columns{}, map[string]columns{}
	for _, t := range v.totals {
		closed := v.periods.covering(t.Month)
		c := branchColumns(t, !in.WithoutMonthEnd && (closed == nil || closed.Frozen.End != nil))
		if k := [3]string{t.Currency, t.Entity, t.Region}; !t.Before && !c.zero() {
			rows[k], totals[t.Currency] = rows[k].plus(c), totals[t.Currency].plus(c)
		}
	}
	for _, e := range v.ends.list { // the tax on net prices is charged too, but is never in the ledger's income
		if e == v.ends.opening || e.Day < out.From || e.Day > out.Through {
			continue
		}
		for _, f := range e.Figures {
			entity := cmp.Or(f.Entity, v.entityOf(monthOf(e.Day), f.Region))
			k, c := [3]string{f.Currency, entity, f.Region}, columns{f.Amount, f.Amount}
			if f.Name == monthend.TaxOnTop && (in.Entity == "" || in.Entity == k[1]) {
				rows[k], totals[f.Currency] = rows[k].plus(c), totals[f.Currency].plus(c)
			}
		}
	}
	row := func(k [3]string, c columns) BranchRow {
		t := c.texts(k[0])
		return BranchRow{Currency: k[0], Entity: k[1], EntityName: entityName(v.directory, k[1]), Region: k[2], Charged: t[0], Tax: t[1], Partners: t[2],
			Other: t[6], Revenue: c[0].plus(c[6]).minus(c[1]).minus(c[2]).text(k[0]), Late: t[3], Received: t[4],
			PaidOut: t[5]}
	}
	for _, k := range sortedKeys(rows) {
		out.Items = append(out.Items, row(k, rows[k]))
	}
	for _, currency := range slices.Sorted(maps.Keys(totals)) {
		out.Totals = append(out.Totals, row([3]string{currency}, totals[currency]))
	}
	return out, err
}

func sortedKeys[V any](m map[[3]string]V) [][3]string {
	return slices.SortedFunc(maps.Keys(m), func(a, b [3]string) int { return slices.Compare(a[:], b[:]) })
}
