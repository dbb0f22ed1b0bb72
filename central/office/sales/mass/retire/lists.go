package retire

import (
	"cmp"
	"context"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/sales/mass"
)

func listForecasts(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (out api.List[PlanForecast], _ error) {
	before := int64(1 << 62)
	if err := db.ParseCursor(in.After, &before); err != nil {
		return out, err
	}
	list, err := db.Rows[PlanForecast](ctx, tx, "list forecasts",
		selectForecasts+`WHERE number < $1 ORDER BY number DESC LIMIT $2`, before, in.Limit+1)
	return api.ListOf(list, in.Limit, func(f PlanForecast) string { return db.Cursor(f.Number) }), err
}

// ForecastRow is one service of a forecast. Bills and invoices include tax.
type ForecastRow struct {
	Subscription  string `json:"subscription"`
	Login         string `json:"login,omitempty" needs:"personal:read"`
	Customer      string `json:"customer"`
	Name          string `json:"name,omitempty" needs:"personal:read"`
	Account       string `json:"account"`
	AccountNumber string `json:"account_number,omitempty"`
	Offering      string `json:"offering"`
	Target        string `json:"target,omitempty"`
	State         string `enum:"stays,planned,in_wave,told,moved,not_moved,other_plan,left" json:"state"`
	Reason        string `doc:"Why it stays. With a target: why the bills are incomplete." json:"reason,omitempty"`
	Note          string `doc:"From its wave, or why a wave would refuse it." json:"note,omitempty"`
	Overruled     bool   `json:"overruled,omitempty"`
	AtRisk        bool   `doc:"It pays more, and is at a high risk of leaving." json:"at_risk,omitempty"`

	Slower       bool `doc:"Its speed falls." json:"slower,omitempty"`
	DiscountEnds bool `doc:"It loses a personal discount." json:"discount_ends,omitempty"`

	At        time.Time `doc:"When it changes." json:"at,omitzero"`
	OldBill   string    `doc:"For an average month." json:"old_bill"`
	NewBill   string    `doc:"The same on the new plan, once discounts have run out." json:"new_bill"`
	Discount  string    `doc:"The whole of the tapering discount." json:"discount,omitempty"`
	InvoiceTo string    `doc:"The last day of its first whole billing cycle on the new plan." json:"invoice_to,omitempty"`
	Expected  string    `doc:"Its lines on that cycle's invoice, as forecast." json:"expected,omitempty"`
	Invoiced  string    `json:"invoiced,omitempty"`
}

type rowsRequest struct {
	api.Page
	ID           string `json:"-" path:"id"`
	State        string `enum:"stays,planned,in_wave,told,moved,not_moved,other_plan,left" json:"-" query:"state"`
	Offering     string `json:"-" query:"offering"`
	Target       string `json:"-" query:"target"`
	Reason       string `json:"-" query:"reason"`
	Note         string `json:"-" query:"note"`
	Wave         string `doc:"The id of a mass change." json:"-" query:"wave"`
	Subscription string `json:"-" query:"subscription"`
	Account      string `doc:"An account's number." json:"-" query:"account_number"`
	Only         string `enum:"pay_more,at_risk,other_invoice" json:"-" query:"only"`
}

var onlyConditions = map[string]string{
	"": "true", "pay_more": "band > 0", "at_risk": "band > 0 AND risky", "other_invoice": "invoiced <> expected",
}

func (s *service) listRows(
	ctx context.Context, tx store.Tx, _ *api.Call, in rowsRequest,
) (out api.List[ForecastRow], _ error) {
	f, err := readForecast(ctx, tx, in.ID, unlocked)
	if err != nil {
		return out, err
	}
	if number, err := strconv.ParseInt(strings.ReplaceAll(in.Account, " ", ""), 10, 64); err == nil {
		found, err := corerows.Owners(ctx, tx, corerows.ByNumber, []string{strconv.FormatInt(number, 10)})
		if err != nil {
			return out, err
		}
		in.Account = cmp.Or(cmp.Or(found...).Account, in.Account)
	}
	rows, err := readRows(ctx, tx, onlyConditions[in.Only]+` AND subscription > $2 AND $3::TEXT IN ('', state)
		AND $4::TEXT IN ('', offering) AND $5::TEXT IN ('', target) AND $6::TEXT IN ('', reason) AND $7::TEXT IN ('', mass_change)
		AND $8::TEXT IN ('', subscription) AND $9::TEXT IN ('', account) AND $11::TEXT IN ('', note)
		ORDER BY subscription LIMIT $10`,
		f.ID, in.After, in.State, in.Offering, in.Target, in.Reason, in.Wave, in.Subscription, in.Account, in.Limit+1, in.Note)
	if err != nil {
		return out, err
	}
	names, err := mass.ReadNames(ctx, tx, s.Env, db.Column(rows, func(r row) corerows.Owner {
		return corerows.Owner{Customer: r.Customer, Account: r.Account, Subscription: r.Subscription}
	}))
	list := db.Column(rows, func(r row) ForecastRow { return r.view(names) })
	return api.ListOf(list, in.Limit, func(r ForecastRow) string { return r.Subscription }), err
}

func (r *row) view(names mass.Names) ForecastRow {
	out := ForecastRow{Subscription: r.Subscription, Login: names.Logins[r.Subscription], Customer: r.Customer,
		Name: names.People[r.Customer], Account: r.Account, AccountNumber: names.Numbers[r.Account],
		Offering: r.Offering, Target: r.Target,
		State: r.State, Reason: r.Reason, Note: r.Note, Overruled: r.Chosen != "", AtRisk: r.Risky && r.Band > 0,
		OldBill: r.OldBill.String(), NewBill: r.NewBill.String()}
	if r.Target == "" {
		return out
	}
	out.Slower, out.DiscountEnds = r.Move.Slower, r.Move.DiscountEnds
	if out.At = r.Move.At; r.InvoiceTo != "" {
		out.InvoiceTo, out.Expected = r.InvoiceTo, r.Expected.String()
	}
	if r.Discount != 0 {
		out.Discount = r.Discount.String()
	}
	if r.Invoiced != nil {
		out.Invoiced = r.Invoiced.String()
	}
	return out
}
