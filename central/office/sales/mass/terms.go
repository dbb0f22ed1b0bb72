package mass

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/kit/tz"
	"meridian/central/office/sales/termination"
	"meridian/central/office/support/notify"
	"meridian/central/office/support/outages/impact"
	"meridian/internal/pure/money"
)

// MassTerms is what a mass change does, and when. Each action takes only its own fields.
type MassTerms struct {
	Action string `enum:"change_plan,discount,end_discount,credit,charge,pause,resume,bar,unbar,tag,untag,message,terminate,retire_plan,compensate,credit_limit,catch_up,convert_bars,move_router" json:"action"`
	When   string `doc:"now, which is the default, period_end, or a day as 2027-07-01." help:"{time}: now, period_end, or a day such as 2027-07-01" json:"when,omitempty" maxLength:"20"`
	Reason string `doc:"Invoices show that of a credit or a charge. Leave personal data out." help:"{text} that says why; invoices show that of a credit or a charge" json:"reason" maxLength:"100"`

	Offering string `doc:"The new plan. With rows_of, the default is the plan before." help:"{id} of the new plan" json:"offering,omitempty" maxLength:"200"`
	Percent  string `doc:"Of a discount." form:"decimal" help:"a discount's {number} of percent" json:"percent,omitempty" maxLength:"20"`
	Amount   string `doc:"For each row." form:"decimal" help:"{amount} for each row" json:"amount,omitempty" maxLength:"30" needs:"money:read"`
	Currency string `doc:"Of the amount. The default is the installation's." help:"{code} of the amount's currency; the default is the installation's" json:"currency,omitempty" maxLength:"3"`
	Until    string `doc:"A discount's last day, or the day on which a pause ends." help:"a discount's last {day}, or the day on which a pause ends" json:"until,omitempty" maxLength:"20"`
	Tag      string `help:"the {tag} to add or remove" json:"tag,omitempty" maxLength:"40"`
	Channel  string `enum:"email,sms,telegram" help:"a message's {channel}: email, sms or telegram" json:"channel,omitempty"`
	Subject  string `doc:"Of an e-mail." help:"an e-mail's subject {text}" json:"subject,omitempty" maxLength:"200"`
	Text     string `doc:"Of a message. {name} is the customer's name." help:"a message's {text}" json:"text,omitempty" maxLength:"4000"`
	Cause    string `doc:"A termination's reason code. The default is other." help:"a termination's reason {code}" json:"cause,omitempty" maxLength:"40"`

	CausedBy orders.Cause `doc:"Of a termination. Default: customer. operator waives exit fees, and refunds unused days." enum:"customer,operator,collections" help:"{who} ends the services: customer (the default), collections, or operator, which waives exit fees" json:"caused_by,omitempty"`

	TaxCode *string `doc:"Of a credit or a charge; none for no tax. The default is the default tax." help:"{code} of a credit or a charge, or none; the default is the default tax" json:"tax_code,omitempty" maxLength:"32"`
	Force   bool    `doc:"Do not skip rows for a warning, such as a minimum term. With move_router: go on although some accounts stay." help:"do not skip rows for a warning, such as a minimum term; with move_router, go on although some accounts stay" json:"force,omitempty"`

	Kind string `doc:"Of a credit limit. Without it or the amount, each account keeps its own." enum:"fixed,usage" help:"a credit limit's {kind}: fixed or usage" json:"kind,omitempty"`

	Branch string `doc:"Of catch_up and convert_bars, in place of a selection." help:"{id} of the acquired branch, for catch_up and convert_bars" json:"branch,omitempty" maxLength:"200"`
	Only   string `doc:"With branch: kinds, or ids of accounts or services, separated by commas." help:"only a branch's rows in this {list} of kinds, accounts or services, separated by commas" json:"only,omitempty" maxLength:"20000"`

	FromToday bool `doc:"Of catch_up: apply undated changes from today, and leave earlier fees alone." help:"for catch_up: apply undated changes from today, and leave earlier fees alone" json:"from_today,omitempty"`

	NAS string `doc:"Of move_router: the NAS that move together, separated by commas." help:"for move_router: the {ids} of the NAS, separated by commas" json:"nas,omitempty" maxLength:"20000"`
	To  string `doc:"Of move_router: their new region." help:"for move_router: the new {region}" json:"to,omitempty" maxLength:"200"`

	Forecast string `doc:"Of retire_plan: the forecast whose wave it is." form:"-" json:"forecast,omitempty"`
	Undoes   string `doc:"In responses: the plan change that this one reverses." form:"-" json:"undoes,omitempty"`

	Outage string                   `doc:"Of compensate, in place of a selection." form:"-" json:"outage,omitempty" maxLength:"200"`
	Rule   *impact.CompensationRule `doc:"In responses: the rule at the preview." form:"-" json:"rule,omitempty"`

	DeclaredTime bool `doc:"Of compensate: credit the outage's whole time, not the measured one." form:"-" json:"declared_time,omitempty"`
}

// checkFields wants the action's required fields, and none of another action.
func (t *MassTerms) checkFields(faults *fault.Collector) {
	a := ActionNamed(t.Action)
	given := map[string]bool{
		"offering": t.Offering != "", "percent": t.Percent != "", "amount": t.Amount != "", "currency": t.Currency != "",
		"until": t.Until != "", "tag": t.Tag != "", "channel": t.Channel != "", "subject": t.Subject != "",
		"text": t.Text != "", "cause": t.Cause != "", "tax_code": t.TaxCode != nil, "force": t.Force,
		"outage": t.Outage != "", "rule": t.Rule != nil, "caused_by": t.CausedBy != "", "undoes": t.Undoes != "",
		"kind": t.Kind != "", "branch": t.Branch != "", "only": t.Only != "", "from_today": t.FromToday,
		"declared_time": t.DeclaredTime, "nas": t.NAS != "", "to": t.To != "",
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		require(faults, name, given[name] || !a.Requires(name))
		faults.Need(!given[name] || a.Takes(name), name, "", "this action does not take the field", "omit the field")
	}
	require(faults, "reason", t.Reason != "")
	require(faults, "subject", t.Subject != "" || t.Channel != string(notify.Email))
	faults.Need(t.When != PeriodEnd || a.PerService(), "when", t.When, "only a service has a period", "choose a day")
}

func require(faults *fault.Collector, field string, given bool) {
	faults.Need(given, field, "", "this field is required", "fill it in")
}

// day returns the start of the terms' day, or the zero time if they name none.
func (t *MassTerms) day(zone *time.Location) time.Time {
	day, _ := time.ParseInLocation(time.DateOnly, t.When, zone)
	return day
}

// checkTerms fills in the defaults, and refuses what would be wrong for every row.
func (s *service) checkTerms(ctx context.Context, tx store.Tx, t *MassTerms) error {
	now := s.Now().In(tz.Of(s.Installation))
	t.Reason, t.Tag = strings.TrimSpace(t.Reason), strings.ToLower(strings.TrimSpace(t.Tag))
	if t.When == "" || t.When == now.Format(time.DateOnly) {
		t.When = Now
	}
	var faults fault.Collector
	t.checkFields(&faults)
	faults.Need(t.Action != RetirePlan && t.Forecast == "", "action", t.Action, "only a forecast can begin a wave",
		"use POST /v1/plan-forecasts/{id}/waves")
	day := t.day(now.Location())
	faults.Need(t.When == Now || t.When == PeriodEnd || day.After(now) && !day.After(now.AddDate(0, 0, 365)), "when", t.When,
		"the day is in the past or too far ahead", "choose a day within the next 365 days")
	if t.Amount == "" {
		t.Currency = ""
	} else {
		t.Currency = strings.ToUpper(cmp.Or(t.Currency, string(s.Installation.Currency)))
		faults.Need(money.Currency(t.Currency).Validate() == nil, "currency", t.Currency,
			"the currency is not valid", "give a code such as EUR")
	}
	if err := faults.Err(); err != nil {
		return err
	}
	return s.checkValues(ctx, tx, t, now)
}

func (s *service) checkValues(ctx context.Context, tx store.Tx, t *MassTerms, now time.Time) (err error) {
	switch t.Action {
	case "change_plan":
		if t.Offering != "" {
			_, err = s.Core.Catalog.Latest(ctx, tx, "offering", t.Offering)
		}
	case "discount":
		_, err = t.discount().Terms(money.Currency(t.Currency), now)
	case "credit", "charge":
		if _, err = discounts.ParseAmount(t.Amount, money.Currency(t.Currency)); err == nil && (t.TaxCode == nil || *t.TaxCode == "") {
			t.TaxCode = new("")
			*t.TaxCode, err = runs.DefaultTaxCode(ctx, tx)
		}
	case CreditLimit:
		err = t.checkLimit()
	case "terminate":
		t.Cause = cmp.Or(t.Cause, "other")
		if !slices.Contains(termination.Reasons(), t.Cause) {
			err = fault.Bad("cause", t.Cause, "the reason code is unknown", "use "+strings.Join(termination.Reasons(), ", "))
		}
	case "message":
		var on []notify.Channel
		if on, err = s.Notify.Enabled(ctx, tx); err == nil && !slices.Contains(on, notify.Channel(t.Channel)) {
			err = fault.Bad("channel", t.Channel, "this channel is not set up", "choose another channel")
		}
	}
	return err
}

// discount is the request of the single action. Any discount begins with the next fee, so at the period's end.
func (t *MassTerms) discount() *discounts.DiscountRequest {
	in := &discounts.DiscountRequest{Percent: t.Percent, Amount: t.Amount, Until: t.Until, Reason: t.Reason}
	if t.When != Now && t.When != PeriodEnd {
		in.From = t.When
	}
	return in
}
