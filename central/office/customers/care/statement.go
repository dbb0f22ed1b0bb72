package care

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/core/statements/statement"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
)

const (
	// maxEntries bounds the ledger entries of one statement: five years of a session that is recorded every hour.
	maxEntries = 100_000
	// chunkEntries leaves room for payments and corrections within statement.MaxLines.
	chunkEntries = 8000
	// The period recent is the last recentDays, or less if they have more than recentEntries.
	recentDays, recentEntries = 35, 1000
)

// RegionLag is how far a region's time may be behind the centre's, because it advances in ticks. A fee that a
// payment made possible can therefore bear an earlier time than the payment.
const RegionLag = 5 * time.Second

type activityRequest struct {
	Account      string    `json:"-" path:"id"`
	Period       string    `default:"range" doc:"range takes from and to. since_payment begins with the last payment. recent is about a month." enum:"range,since_payment,recent" json:"-" query:"period"`
	From         time.Time `json:"-" query:"from"`
	To           time.Time `doc:"Exclusive. The default is now." json:"-" query:"to"`
	Subscription string    `doc:"Only this subscription's rows. The totals stay the account's." json:"-" query:"subscription"`
	Itemized     bool      `doc:"One row for each usage charge, in place of one for each day and subscription." json:"-" query:"itemized"`
}

// Activity is an account's statement for people: usage is summed by day, and every row has the balance after it.
// Closing = Opening + Credits - Charges.
type Activity struct {
	Account  string        `json:"account"`
	Currency string        `json:"currency"`
	From     time.Time     `json:"from,omitzero"`
	To       time.Time     `json:"to,omitzero"`
	Opening  string        `json:"opening"`
	Credits  string        `json:"credits"`
	Charges  string        `json:"charges"`
	Closing  string        `json:"closing"`
	Shown    ShownTotals   `json:"shown"`
	Rows     []ActivityRow `doc:"Oldest first." json:"rows" nullable:"false"`
}

// ShownTotals are the sums of the rows' shown amounts. They lead from the rounded opening balance to the rounded closing one.
type ShownTotals struct {
	Credits string `json:"credits"`
	Charges string `json:"charges"`
}

// ActivityRow is one charge or payment, or a day's sum of small ones.
type ActivityRow struct {
	At           time.Time `json:"at"`
	Kind         string    `doc:"A kind of statement line. usage covers charges, refunds and overrun." json:"kind"`
	Subscription string    `json:"subscription,omitempty"`
	Login        string    `json:"login,omitempty" needs:"personal:read"`
	Plan         string    `doc:"The plan's name." json:"plan,omitempty"`
	Component    string    `doc:"The name of a fee." json:"component,omitempty"`
	Method       string    `doc:"Of a payment." json:"method,omitempty"`
	Text         string    `doc:"A payment's reference, a reason, or a promotion's name." json:"text,omitempty" needs:"personal:read"`
	Bytes        uint64    `json:"bytes,omitempty"`
	Amount       string    `doc:"Negative for a charge." json:"amount"`
	Shown        string    `doc:"The amount in whole minor units, as pages show it: the change of the rounded balance." json:"shown"`
	Balance      string    `json:"balance"`
	Source       string    `doc:"The id for GET /v1/entries/{id}/why. Absent for a sum: ask for its day with itemized." json:"source,omitempty"`

	amount money.Amount
}

func (s *service) activity(ctx context.Context, tx store.Tx, c *api.Call, in activityRequest) (Activity, error) {
	zone, err := tz.Named(s.Installation, c.User.Zone)
	if err != nil {
		return Activity{}, fmt.Errorf("load the user's time zone: %w", err)
	}
	from, to, err := s.periodOf(ctx, tx, in)
	if err != nil {
		return Activity{}, err
	}
	st, err := s.longStatement(ctx, tx, in.Account, from, to)
	if err != nil {
		return Activity{}, err
	}
	if in.Itemized {
		if err := st.RequireItems(); err != nil {
			return Activity{}, err
		}
	}
	out := summarize(st, groupLines(st.Lines, zone, in.Itemized), in.Period == "since_payment")
	if out.From, out.To = micros(from), in.To; in.Subscription != "" {
		out.Rows = slices.DeleteFunc(out.Rows, func(r ActivityRow) bool { return r.Subscription != in.Subscription })
	}
	return out, s.nameRows(ctx, tx, out.Rows)
}

// periodOf returns the bounds in Unix microseconds. An open end is far ahead, as a region's clock may be fast.
func (s *service) periodOf(ctx context.Context, tx store.Tx, in activityRequest) (from, to int64, err error) {
	if to = math.MaxInt64; !in.To.IsZero() {
		to = in.To.UnixMicro()
	}
	switch in.Period {
	case "since_payment":
		from, err = db.Value[int64](ctx, tx, "find the last payment", `
			SELECT coalesce(max(at_us), 0) FROM published.payments WHERE account = $1 AND method <> 'loan'`, in.Account)
		from = max(from-RegionLag.Microseconds(), 0)
	case "recent":
		from, err = db.Value[int64](ctx, tx, "find the recent entries", `
			SELECT coalesce((SELECT at_us FROM ledger_entries WHERE account = $1 AND account <> '' AND at_us >= $2 ORDER BY at_us DESC LIMIT 1 OFFSET $3), $2)`,
			in.Account, s.Now().AddDate(0, 0, -recentDays).UnixMicro(), recentEntries)
	default:
		from = max(in.From.UnixMicro(), 0)
	}
	if err == nil && (in.Period == "since_payment" || in.Period == "recent") {
		from, err = s.Core.Statement.StartTx(ctx, tx, in.Account, from)
	}
	if err == nil && to <= from {
		err = fault.Bad("to", in.To.Format(time.RFC3339), "the period is empty", "set to later than from")
	}
	return from, to, err
}

// longStatement joins the core's statements of consecutive parts of a period.
func (s *service) longStatement(ctx context.Context, tx store.Tx, account string, from, to int64) (*statement.Statement, error) {
	bounds := []int64{from}
	for {
		next, err := db.Values[int64](ctx, tx, "split a statement", `
			SELECT at_us FROM ledger_entries WHERE account = $1 AND account <> '' AND at_us > $2 AND at_us < $3 ORDER BY at_us LIMIT 1 OFFSET $4`,
			account, bounds[len(bounds)-1], to, chunkEntries)
		if err != nil {
			return nil, err
		}
		if len(next) == 0 {
			break
		}
		if bounds = append(bounds, next[0]); (len(bounds)-1)*chunkEntries > maxEntries {
			return nil, fault.New(fault.TooLarge, "period", "", "the period has too many usage records for one statement", "choose a shorter period")
		}
	}
	var whole *statement.Statement
	for i, end := range append(bounds[1:len(bounds):len(bounds)], to) {
		part, err := s.Core.Statement.OfTx(ctx, tx, account, bounds[i], end)
		switch {
		case err != nil:
			return nil, err
		case whole == nil:
			whole = part
		default:
			whole.Lines = append(whole.Lines, part.Lines...)
		}
	}
	return whole, nil
}

// rowKey is what the lines of one row have in common.
type rowKey struct{ kind, subscription, when string }

// groupLines turns a statement's lines into rows, oldest first.
func groupLines(lines []statement.Line, zone *time.Location, itemized bool) (rows []ActivityRow) {
	index := map[rowKey]int{}
	for i := range lines {
		row, key := rowOf(&lines[i], zone, itemized)
		at, seen := index[key]
		if !seen {
			index[key], rows = len(rows), append(rows, row)
			continue
		}
		sum := &rows[at]
		sum.Bytes += row.Bytes
		if row.amount == 0 {
			continue
		}
		if sum.amount == 0 {
			sum.Source = row.Source
		} else if !sum.At.Equal(row.At) { // entries of one instant share their explanation
			sum.Source = ""
		}
		sum.At, sum.amount = row.At, sum.amount+row.amount
	}
	rows = slices.DeleteFunc(rows, func(r ActivityRow) bool { return r.amount == 0 && r.Component == "" })
	slices.SortStableFunc(rows, func(a, b ActivityRow) int { return a.At.Compare(b.At) })
	for i := range rows { // a payment goes before the fees that it has just paid
		for k := i; k > 0 && rows[k].isPayment() && rows[k-1].Component != "" && rows[k].At.Sub(rows[k-1].At) < RegionLag; k-- {
			rows[k-1].At = rows[k].At
			rows[k-1], rows[k] = rows[k], rows[k-1]
		}
	}
	return rows
}

func (r *ActivityRow) isPayment() bool { return strings.HasPrefix(r.Source, "payment/") }

// summarize adds the rows up. The balance is money less debt, as everywhere in the API.
func summarize(st *statement.Statement, rows []ActivityRow, fromLastPayment bool) Activity {
	balance, first := st.Opening-st.DebtOpening, 0
	for i := range rows {
		if fromLastPayment && rows[i].isPayment() {
			first = i
		}
	}
	for i := range first {
		balance += rows[i].amount
	}
	rows = rows[first:]
	out := Activity{Account: st.Account, Currency: string(st.Currency), Opening: balance.String(), Rows: append([]ActivityRow{}, rows...)}
	var credits, charges, shownCredits, shownCharges money.Amount
	for i := range out.Rows {
		r := &out.Rows[i]
		shown := r.amount
		if c := st.Currency; c.Round(shown) != shown { // fractions add up from row to row, so none is lost
			shown = c.Round(balance+shown) - c.Round(balance)
		}
		r.Shown, shownCredits, shownCharges = st.Currency.Show(shown), shownCredits+max(shown, 0), shownCharges-min(shown, 0)
		balance, credits, charges = balance+r.amount, credits+max(r.amount, 0), charges-min(r.amount, 0)
		r.Amount, r.Balance = r.amount.String(), balance.String()
	}
	out.Shown = ShownTotals{Credits: st.Currency.Show(shownCredits), Charges: st.Currency.Show(shownCharges)}
	out.Credits, out.Charges, out.Closing = credits.String(), charges.String(), balance.String()
	return out
}

func rowOf(l *statement.Line, zone *time.Location, itemized bool) (ActivityRow, rowKey) {
	row := ActivityRow{At: micros(l.At), Kind: string(l.Kind), Subscription: l.Subscription, Plan: l.Offering, Source: l.Source, amount: l.Amount - l.Owed}
	when, day := l.Source, row.At.In(zone).Format(time.DateOnly)
	switch l.Kind {
	case statement.LineUsage, statement.LineCharge, statement.LineRefund, statement.LineOverrun:
		row.Kind, row.Bytes, when = string(statement.LineUsage), l.InOctets+l.OutOctets, day
		if itemized {
			when = fmt.Sprint(l.Session, "#", l.Cut)
		}
	case statement.LineCorrection:
		if !itemized {
			when = day
		}
	case statement.LineFee, statement.LineOneTime, statement.LineCredit, statement.LineOwed:
		ref, _, _ := strings.Cut(strings.TrimPrefix(l.Text, l.Subscription+"/"), ": ") // component/start: detail
		row.Component, when = cmp.Or(ref[:max(strings.LastIndexByte(ref, '/'), 0)], "fee"), fmt.Sprint(ref, l.At)
	case statement.LineDebit:
		if to, ok := strings.CutPrefix(l.Text, "transfer "); ok {
			row.Kind, row.Text = "transfer", to
		} else {
			row.Text = l.Text // the order's id, until nameRows
		}
	case statement.LineChargeback, statement.LineBonus, statement.LineBonusBack:
		row.Text = l.Text
	default:
		if payments.AdjustmentKind(l.Kind).Valid() {
			row.Text = l.Text
		}
	}
	return row, rowKey{row.Kind, l.Subscription, when}
}

// nameRows replaces ids with logins, plan names, payment details and the reasons of debits.
func (s *service) nameRows(ctx context.Context, tx store.Tx, rows []ActivityRow) error {
	var n names
	for i := range rows {
		r := &rows[i]
		n.want(r.Subscription, r.Plan)
		if id, ok := strings.CutPrefix(r.Source, "payment/"); ok {
			n.paymentIDs = append(n.paymentIDs, id)
		} else if r.Kind == string(statement.LineDebit) {
			n.orderIDs = append(n.orderIDs, r.Text)
		}
	}
	if err := s.readNames(ctx, tx, &n); err != nil {
		return err
	}
	for i := range rows {
		r := &rows[i]
		r.Component = naming.Part(ctx, n.offerings[r.Plan], r.Component)
		r.Login, r.Plan = n.logins[r.Subscription], n.plans[r.Plan]
		switch statement.LineKind(r.Kind) {
		case statement.LinePayment:
			p := n.payments[strings.TrimPrefix(r.Source, "payment/")]
			r.Method, r.Text = p.Method, p.Reference
		case statement.LineDebit:
			r.Text = n.orders[r.Text].Reason
		default:
		}
	}
	return nil
}
