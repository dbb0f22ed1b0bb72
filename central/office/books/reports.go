package books

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/office/db"
	"meridian/central/store"
	"meridian/internal/journal"
)

type entityQuery struct {
	DateRange
	Entity string `doc:"Only this legal entity." json:"-" maxLength:"64" query:"entity"`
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
type columns [6]sum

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
	out, err := begin[TrialBalanceRow](ctx, s, in.DateRange)
	if err != nil {
		return out, err
	}
	v, err := view(ctx, s, &out, in.Entity)
	type key struct{ currency, account string }
	opening, moved := map[key]sum{}, map[key]turnover{}
	for _, t := range v.totals {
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
	Charged    string `doc:"Charges less credits, with the tax that prices include." json:"charged"`
	Tax        string `doc:"The included tax, booked when it is invoiced." json:"tax"`
	Partners   string `doc:"The partners' shares." json:"partner_shares"`
	Revenue    string `doc:"The ledger's income: charged less invoiced tax and partners' shares." json:"revenue"`
	Late       string `doc:"The part of revenue that is dated in an earlier, closed period." json:"late"`
	Received   string `doc:"Payments less chargebacks." json:"received"`
	PaidOut    string `doc:"Payouts to customers and partners." json:"paid_out"`
}

// branchColumns returns charged, tax, partners' shares, late revenue, received and paid out.
func branchColumns(t total) (c columns) {
	switch cash := t.Account == journal.Cash || t.Account == rolledUp(journal.RegionCash) || isChannelAccount(t.Account); {
	case cash && (t.Kind == "payout" || t.Kind == payoutKind):
		return columns{5: t.balance().negated()}
	case cash:
		return columns{4: t.balance()}
	case !strings.HasPrefix(t.Account, "income/"):
		return c
	case t.Account == taxIncluded:
		c[1] = t.balance()
	case t.Kind == shareKind:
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
	v, err := view(ctx, s, &out, in.Entity)
	rows, totals := map[[3]string]columns{}, map[string]columns{}
	for _, t := range v.totals {
		if c, k := branchColumns(t), [3]string{t.Currency, t.Entity, t.Region}; !t.Before && !c.zero() {
			rows[k], totals[t.Currency] = rows[k].plus(c), totals[t.Currency].plus(c)
		}
	}
	row := func(k [3]string, c columns) BranchRow {
		t := c.texts(k[0])
		return BranchRow{Currency: k[0], Entity: k[1], EntityName: entityName(v.directory, k[1]), Region: k[2], Charged: t[0], Tax: t[1], Partners: t[2],
			Revenue: c[0].minus(c[1]).minus(c[2]).text(k[0]), Late: t[3], Received: t[4], PaidOut: t[5]}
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

type journalQuery struct {
	api.Page
	DateRange
	Account  string `doc:"An account with its sub-accounts, or one sub-account such as liability/prepaid:ID." json:"-" maxLength:"300" query:"account"`
	Owner    string `doc:"Only the sub-accounts of this customer account or partner." json:"-" maxLength:"300" query:"owner"`
	Kind     string `doc:"The kind of journal, such as deposit or charge." json:"-" maxLength:"100" query:"kind"`
	Region   string `json:"-" maxLength:"100" query:"region"`
	Currency string `json:"-" maxLength:"10" query:"currency"`
	Source   string `doc:"Only this journal." json:"-" maxLength:"400" query:"source"`
}

// JournalLine is what one journal posted to one account.
type JournalLine struct {
	Day      string `doc:"The booking date." json:"day"`
	Dated    string `doc:"When it happened. It is before day if that month was closed." json:"dated"`
	Source   string `doc:"The journal, such as payment/ID. summary/… sums a region's entries of one day and kind." json:"source"`
	Kind     string `json:"kind"`
	Region   string `json:"region,omitempty"`
	Account  string `json:"account"`
	Name     string `json:"name"`
	Currency string `json:"currency"`
	Debit    string `json:"debit"`
	Credit   string `json:"credit"`
}

func (s *service) journal(ctx context.Context, _ *api.Call, in journalQuery) (Report[JournalLine], error) {
	out, err := begin[JournalLine](ctx, s, in.DateRange)
	after := JournalLine{Day: out.From}
	if err := cmp.Or(err, db.ParseCursor(in.After, &after.Day, &after.Source, &after.Account, &after.Currency)); err != nil {
		return out, err
	}
	type row struct {
		JournalLine
		DebitSum, CreditSum sum
	}
	rows, err := store.Read(ctx, s.Reports, "books.journal", func(ctx context.Context, tx store.Tx) ([]row, error) {
		closed, err := lastClosed(ctx, tx)
		if err != nil {
			return nil, err
		}
		out.setClosed(closed)
		return db.Rows[row](ctx, tx, "list the journal", `SELECT day, dated, source, kind, region, account, currency, debit::TEXT AS debit_sum, credit::TEXT AS credit_sum
			FROM book_lines WHERE (day, source, account, currency) > ($1, $2, $3, $4) AND day >= $5 AND day <= $6
				AND $7::TEXT IN ('', account, split_part(account, ':', 1)) AND split_part($7::TEXT, ':', 2) IN ('', owner) AND $8::TEXT IN ('', owner)
				AND $9::TEXT IN ('', kind) AND $10::TEXT IN ('', region) AND $11::TEXT IN ('', currency) AND $12::TEXT IN ('', source)
			ORDER BY day, source, account, currency LIMIT $13`, after.Day, after.Source, after.Account, after.Currency, out.From, out.Through,
			in.Account, in.Owner, in.Kind, in.Region, strings.ToUpper(in.Currency), in.Source, in.Limit+1)
	})
	names := accountChart(chart())
	page := api.ListOf(db.Column(rows, func(r row) JournalLine {
		r.Name, r.Debit, r.Credit = names.find(r.Account).name, r.DebitSum.text(r.Currency), r.CreditSum.text(r.Currency)
		return r.JournalLine
	}), in.Limit, func(l JournalLine) string { return db.Cursor(l.Day, l.Source, l.Account, l.Currency) })
	out.Items, out.Next = page.Items, page.Next
	return out, err
}
