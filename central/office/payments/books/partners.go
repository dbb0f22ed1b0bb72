package books

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/statements/revenue"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Kinds of journals.
const (
	shareKind  = "share" // the core's: a partner's share of charges
	payoutKind = "partner_payout"
)

// PartnerStatement is what a partner earned and was paid in one month and currency.
type PartnerStatement struct {
	Currency string         `json:"currency"`
	Partner  string         `json:"partner,omitempty"`
	Month    string         `json:"month"`
	Opening  string         `doc:"Owed to the partner at the start of the month." json:"opening"`
	Earned   string         `json:"earned"`
	Paid     string         `doc:"Payouts booked in the month, whichever statement they are for." json:"paid"`
	Closing  string         `json:"closing"`
	Payable  string         `doc:"The most that can be paid for this statement now." json:"payable"`
	Shares   []PartnerShare `doc:"The charges of the month that the partner has a share in." json:"shares,omitempty"`
	Other    string         `doc:"Earned less the shares: those booked in another month than they were charged in." json:"other,omitempty"`
	Payout   *PartnerPayout `doc:"The payout of this statement." json:"payout,omitempty"`
}

// PartnerShare is a partner's share in one price component.
type PartnerShare struct {
	Offering  string `json:"offering"`
	Version   uint32 `json:"version"`
	Component string `json:"component"`
	Charged   string `json:"charged"`
	Percent   string `json:"percent"`
	Share     string `json:"share"`
}

// PartnerPayout is money that was sent to a partner.
type PartnerPayout struct {
	Partner   string    `json:"partner"`
	Currency  string    `json:"currency"`
	Month     string    `json:"month"`
	Amount    string    `db:"-" json:"amount"`
	Reference string    `json:"reference"`
	PaidAt    time.Time `json:"paid_at"`
	PaidBy    string    `json:"paid_by"`
}

// shareBasis is a revenue.Partner as a closed period stores it.
type shareBasis struct {
	Partner   string `json:"partner"`
	Currency  string `json:"currency"`
	Offering  string `json:"offering"`
	Version   uint32 `json:"version"`
	Component string `json:"component"`
	Charged   int64  `json:"charged"`
	Percent   int64  `json:"percent"`
	Share     int64  `json:"share"`
}

func (s *service) shareBases(ctx context.Context, month string) ([]shareBasis, error) {
	list, err := s.Core.Revenue.Partners(ctx, max(month+"-01", "1970-01-02"), addMonths(month, 1)+"-01") // the core has no day 0
	return db.Column(list, func(p revenue.Partner) shareBasis {
		return shareBasis{p.Partner, string(p.Unit), p.Offering, p.Version, p.Component, int64(p.Charged), int64(p.Percent), int64(p.Part)}
	}), err
}

// partnerAccount is a partner's account in one currency, as seen from one month.
type partnerAccount struct {
	Account, Currency     string
	Opening, Earned, Paid sum
	EarnedSoFar           sum // up to the end of the month
	EarnedEver            sum
	PaidEver              sum `db:"-"`
	payout                *PartnerPayout
}

// payable is what was earned up to the month and is not paid yet. Later corrections can lower it, but later earnings
// do not raise it. Fractions of a minor unit stay on the account.
func (a partnerAccount) payable() sum {
	earned := a.EarnedSoFar
	if a.EarnedEver.minus(earned).sign() < 0 {
		earned = a.EarnedEver
	}
	if due := earned.minus(a.PaidEver); due.sign() > 0 && a.payout == nil {
		return due.truncated(a.Currency)
	}
	return sum{}
}

func readPartnerAccounts(ctx context.Context, tx store.Tx, month string) ([]partnerAccount, error) {
	days := wholeMonth(month)
	accounts, err := db.Rows[partnerAccount](ctx, tx, "sum the partners' accounts", `SELECT account, currency,
			sum(CASE WHEN day < $1 THEN credit - debit ELSE 0 END)::TEXT AS opening,
			sum(CASE WHEN day BETWEEN $1 AND $2 AND kind <> $3 THEN credit - debit ELSE 0 END)::TEXT AS earned,
			sum(CASE WHEN day BETWEEN $1 AND $2 AND kind = $3 THEN debit - credit ELSE 0 END)::TEXT AS paid,
			sum(CASE WHEN day <= $2 AND kind <> $3 THEN credit - debit ELSE 0 END)::TEXT AS earned_so_far,
			sum(CASE WHEN kind <> $3 THEN credit - debit ELSE 0 END)::TEXT AS earned_ever
		FROM book_totals WHERE account > 'liability/partner' AND account < 'liability/partnes' GROUP BY account, currency ORDER BY currency, account`,
		days.From, days.Through, payoutKind)
	if err != nil {
		return nil, err
	}
	type row struct {
		PartnerPayout
		Micro int64
	}
	payouts, err := db.Rows[row](ctx, tx, "list payouts", `SELECT partner, currency, month, amount AS micro, reference, paid_at, paid_by FROM partner_payouts`)
	for _, p := range payouts {
		if i := findPartner(accounts, p.Partner, p.Currency); i >= 0 {
			accounts[i].PaidEver = accounts[i].PaidEver.plus(sumOf(p.Micro))
			if p.Month == month {
				p.Amount = sumOf(p.Micro).text(p.Currency)
				accounts[i].payout = &p.PartnerPayout
			}
		}
	}
	return accounts, err
}

func findPartner(accounts []partnerAccount, partner, currency string) int {
	return slices.IndexFunc(accounts, func(a partnerAccount) bool { return a.Account == journal.Partner+partner && a.Currency == currency })
}

type statementQuery struct {
	Month   string `doc:"YYYY-MM. Default: this month." json:"-" query:"month"`
	Partner string `doc:"Only this partner." json:"-" maxLength:"300" query:"partner"`
}

func (s *service) statements(ctx context.Context, _ *api.Call, in statementQuery) (out Report[PartnerStatement], err error) {
	month := cmp.Or(in.Month, monthOf(s.today()))
	if err := checkMonth(month); err != nil {
		return out, err
	}
	if out, err = begin[PartnerStatement](ctx, s, wholeMonth(month)); err != nil {
		return out, err
	}
	bases, err := s.shareBases(ctx, month)
	if err != nil {
		return out, err
	}
	accounts, err := store.Read(ctx, s.Reports, "books.partners", func(ctx context.Context, tx store.Tx) ([]partnerAccount, error) {
		closed, err := readPeriods(ctx, tx)
		if err != nil {
			return nil, err
		}
		out.setClosed(closed.last())
		if p := closed.covering(month); p != nil {
			if bases = nil; p.Month == month {
				bases = p.Frozen.Shares
			}
		}
		return readPartnerAccounts(ctx, tx, month)
	})
	amounts := func(currency string, c columns) PartnerStatement {
		t := c.texts(currency)
		return PartnerStatement{Currency: currency, Month: month, Opening: t[0], Earned: t[1], Paid: t[2], Closing: t[3], Payable: t[4]}
	}
	totals := map[string]columns{}
	for _, a := range accounts {
		c, partner := columns{a.Opening, a.Earned, a.Paid, a.Opening.plus(a.Earned).minus(a.Paid), a.payable()}, strings.TrimPrefix(a.Account, journal.Partner)
		if c.zero() || in.Partner != "" && in.Partner != partner {
			continue
		}
		st := amounts(a.Currency, c)
		st.Partner, st.Payout = partner, a.payout
		st.explain(a.Earned, bases)
		out.Items, totals[a.Currency] = append(out.Items, st), totals[a.Currency].plus(c)
	}
	for _, currency := range slices.Sorted(maps.Keys(totals)) {
		out.Totals = append(out.Totals, amounts(currency, totals[currency]))
	}
	return out, err
}

// explain lists the shares that make up what was earned.
func (st *PartnerStatement) explain(earned sum, bases []shareBasis) {
	for _, b := range bases {
		if b.Partner == st.Partner && b.Currency == st.Currency {
			st.Shares = append(st.Shares, PartnerShare{Offering: b.Offering, Version: b.Version, Component: b.Component,
				Charged: sumOf(b.Charged).text(b.Currency), Percent: percent(tariff.Percent(b.Percent)), Share: sumOf(b.Share).text(b.Currency)})
			earned = earned.minus(sumOf(b.Share))
		}
	}
	if earned.sign() != 0 {
		st.Other = earned.text(st.Currency)
	}
}

// PayoutRequest is the request to book a partner's payout.
type PayoutRequest struct {
	Partner   string `help:"the partner's {name}" json:"partner" maxLength:"300" minLength:"1"`
	Currency  string `help:"the statement's {currency}" json:"currency" maxLength:"3" minLength:"3"`
	Month     string `doc:"The statement's month, YYYY-MM." help:"the statement's {month}, as YYYY-MM" json:"month"`
	Amount    string `doc:"At most the statement's payable amount. The rest stays for the next statement." help:"the {amount} that was sent" json:"amount"`
	Reference string `doc:"Of the bank transfer." help:"{text} that identifies the bank transfer" json:"reference" maxLength:"200" minLength:"1"`
}

func (in PayoutRequest) validate(today string) (money.Amount, error) {
	var c fault.Collector
	c.Add(checkMonth(in.Month))
	c.Need(in.Month <= monthOf(today) || !isDay(in.Month+"-01"), "month", in.Month, "this month has not begun", "")
	c.Need(strings.TrimSpace(in.Reference) != "", "reference", "", "this field is required", "fill it in")
	amount, err := money.Parse(in.Amount)
	c.Need(err == nil && amount > 0 && int64(amount)%minorUnit(in.Currency) == 0, "amount", in.Amount,
		"not a valid amount", "enter a positive amount with no more decimals than the currency has")
	return amount, c.Err()
}

// payOut books a transfer that was made at the bank. The table's key lets a statement be paid once.
func (s *service) payOut(ctx context.Context, tx store.Tx, c *api.Call, in PayoutRequest) (out PartnerPayout, err error) {
	amount, err := in.validate(s.today())
	if err != nil {
		return out, err
	}
	if err := s.Holds.Refuse(ctx, tx, hold.Payouts); err != nil {
		return out, err
	}
	accounts, err := readPartnerAccounts(ctx, tx, in.Month)
	if err != nil {
		return out, err
	}
	switch i := findPartner(accounts, in.Partner, in.Currency); {
	case i < 0:
		return out, fault.Missing("partner", in.Partner, "a statement of this partner in this currency", "choose one from the list of statements")
	case accounts[i].payout != nil:
		return out, fault.New(fault.Conflict, "month", in.Month, "this statement has been paid already", "pay the rest with the next statement")
	case accounts[i].payable().minus(sumOf(int64(amount))).sign() < 0:
		return out, fault.New(fault.Conflict, "amount", in.Amount, "the amount is more than is payable", "pay at most "+accounts[i].payable().text(in.Currency))
	}
	out = PartnerPayout{Partner: in.Partner, Currency: in.Currency, Month: in.Month, Amount: sumOf(int64(amount)).text(in.Currency),
		Reference: strings.TrimSpace(in.Reference), PaidAt: s.Now().UTC().Truncate(time.Microsecond), PaidBy: c.User.Login}
	if _, err := db.Exec(ctx, tx, "store a payout", `INSERT INTO partner_payouts (partner, currency, month, amount, reference, paid_at, paid_by)
		VALUES ($1, $2, $3, $4, $5, $6, $7)`, out.Partner, out.Currency, out.Month, int64(amount), out.Reference, out.PaidAt, out.PaidBy); err != nil {
		return out, err
	}
	c.Object = "partner/" + in.Partner
	api.Count(ctx, api.Value{Limit: access.BooksClose, Object: "partner " + in.Partner, Amount: amount, Currency: money.Currency(in.Currency)})
	source := "partner-payout/" + in.Month + "/" + in.Currency + "/" + in.Partner
	return out, s.ledger.Post(ctx, tx, source, []journal.Journal{
		journal.Transfer(source, out.PaidAt.UnixMicro(), payoutKind, journal.Partner+in.Partner, journal.Cash, journal.Unit(in.Currency), int64(amount)),
	})
}
