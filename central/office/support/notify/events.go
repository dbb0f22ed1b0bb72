package notify

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/events"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// followed lists the kinds of events that may give a message.
func followed() []events.Kind {
	return []events.Kind{
		invoices.EventIssued, observe.PaymentReceived, observe.OrderExecuted, events.ServiceSuspended,
		events.ServiceResumed, events.PauseStarted, events.PauseEnded, events.ServiceCorrected,
		"collection.step", "collection.restored", "balance.low", "balance.short", "usage.threshold", "price.changed",
		"plan.retiring", "plan.altered", "plan.kept", "account.overdue", "balance.used_up", "card.declined",
	}
}

// topicOf returns nil for an event that customers are not told about.
func topicOf(e *events.Event) *topic {
	name := string(e.Kind)
	forDebt := e.Data["cause"] == "debt" && !strings.HasPrefix(e.Data["pause"], "collection-") // a step has its own message
	switch {
	case e.Kind == "collection.step":
		name = "collection." + e.Data["action"]
	case e.Kind == "card.declined" && e.Data["final"] != "":
		name = "card.stopped"
	case e.Kind == invoices.EventIssued && e.Data["kind"] == string(invoices.KindCreditNote):
		name = "invoice.credit_note"
	case e.Kind == observe.OrderExecuted && e.Data["action"] == string(feed.ActionChange):
		name = "plan.changed"
	case e.Kind == events.ServiceSuspended && e.Data["cause"] != "" && e.Data["cause"] != projection.CauseInDebt:
		name = "service.limit_reached"
	case e.Kind == events.PauseStarted && forDebt && !strings.HasPrefix(e.Data["pause"], "branch-"): // a takeover only continues it
		name = string(events.ServiceSuspended)
	case e.Kind == events.PauseEnded && forDebt:
		name = string(events.ServiceResumed)
	}
	return topicNamed(name)
}

// facts is what a message about an event may mention.
type facts struct {
	*events.Event
	account  records.Account
	invoice  *invoices.Invoice
	earlier  earlierDebt
	nextBill *change.NextBill
	login    string
	offering tariff.Offering // the newest version; zero without a service
}

// onEvents queues the messages of events. Only addNextBills needs statements for each event.
func (s *Service) onEvents(ctx context.Context, tx store.Tx, list []events.Event) error {
	list = slices.DeleteFunc(slices.Clone(list), func(e events.Event) bool { return topicOf(&e) == nil })
	if len(list) == 0 {
		return nil
	}
	all, err := s.factsOf(ctx, tx, list)
	if err != nil {
		return err
	}
	if all, err = withoutSuspense(ctx, tx, all); err != nil {
		return err
	}
	if all, err = withoutCorrections(ctx, tx, all); err != nil {
		return err
	}
	if all, err = withoutArrivals(ctx, tx, all); err != nil {
		return err
	}
	people, err := s.recipients(ctx, tx, db.Column(all, (*facts).customer))
	if err != nil {
		return err
	}
	stored, err := s.storedChannels(ctx, tx)
	if err != nil {
		return err
	}
	if err := s.addNextBills(ctx, tx, all, stored); err != nil {
		return err
	}
	var rows, outdated []row
	edits := map[string]overrides{}
	for _, f := range all {
		t, to := topicOf(f.Event), people[f.customer()]
		if to == nil {
			return fmt.Errorf("the customer of event %s: %w", f.ID, store.ErrNotFound)
		}
		o, loaded := edits[t.name]
		if !loaded {
			if o, err = t.load(ctx, tx); err != nil {
				return err
			}
			edits[t.name] = o
		}
		for _, old := range f.outdates(t) {
			outdated = append(outdated, row{Customer: to.ID, About: f.about(t), Topic: old, CreatedAt: f.At})
		}
		for name, c := range stored {
			if c.Enabled && !slices.Contains(o.Off, name) && to.refuses(name, false) == "" {
				r := s.compose(f, t, t.template(o, languageOf(to, c)), c)
				r.Customer, r.About = to.ID, f.about(t)
				rows = append(rows, r)
			}
		}
	}
	if err := insert(ctx, tx, rows); err != nil {
		return err
	}
	return skipOutdated(ctx, tx, outdated)
}

// skipOutdated withdraws the waiting messages that have the customer, subject and topic of a pattern, and are older.
func skipOutdated(ctx context.Context, tx store.Tx, patterns []row) error {
	if len(patterns) == 0 {
		return nil
	}
	text := func(get func(row) string) []string { return db.Column(patterns, get) }
	_, err := db.Exec(ctx, tx, "skip outdated messages", `UPDATE notifications AS n SET state = 'skipped', reason = $5
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TIMESTAMPTZ[]) AS t (customer, about, topic, at)
		WHERE n.customer = t.customer AND n.created_at < t.at AND n.about = t.about AND n.topic = t.topic
			AND `+stillQueued+` AND NOT n.sending`,
		text(func(r row) string { return r.Customer }), text(func(r row) string { return r.About }),
		text(func(r row) string { return r.Topic }), db.Column(patterns, func(r row) time.Time { return r.CreatedAt }),
		Outdated)
	return err
}

// outdates lists the topics whose waiting messages the event makes untrue.
func (f *facts) outdates(t *topic) []string {
	switch t.name {
	case "payment.received":
		if strings.HasPrefix(f.account.Balance, "-") {
			return []string{"balance.low", "balance.short"}
		}
		return []string{"balance.low", "balance.short", "collection.remind", "account.overdue", "balance.used_up"}
	case "service.resumed":
		return []string{"service.suspended", "service.limit_reached"}
	case "service.suspended", "service.limit_reached":
		return []string{"service.resumed"}
	case "collection.restored":
		return []string{"collection.slow_down", "collection.suspend"}
	}
	return nil
}

// afterQuiet is how long a warning that quiet hours have held may still be sent.
const afterQuiet = 2 * time.Hour

func (s *Service) compose(f *facts, t *topic, template NotificationTemplate, c *channel) row {
	if t.name == "invoice.issued" && f.invoice.AmountDue() == 0 {
		template = withNothingToPay(template)
	}
	now, values := s.env.Now(), f.values(template.Language)
	for _, name := range []string{"effects", "earlier"} {
		if values[name] != "" {
			template = withPlaceholder(template, "{"+name+"}")
		}
	}
	r := row{Key: f.ID, Channel: c.name, Topic: t.name, Priority: t.priority, Subject: fill(template.Subject, values), Body: fill(template.Text, values),
		CreatedAt: f.At, DueAt: now, ExpiresAt: f.At.Add(t.life)}
	if c.name == SMS {
		r.Body = fill(template.SMS, values)
	} else if f.invoice != nil {
		r.Invoice = f.invoice.ID
	}
	if end, quiet := c.quietUntil(now.In(s.zone)); quiet && t.priority != immediate && now.Before(r.ExpiresAt) {
		r.ExpiresAt = later(r.ExpiresAt, end.Add(afterQuiet))
	}
	return r
}

// gsm replaces the typographic characters that would make an SMS cost twice as much.
var gsm = strings.NewReplacer("\u00a0", " ", "\u202f", " ", "−", "-")

// values formats the placeholders' values in a language.
func (f *facts) values(language string) map[string]string {
	ctx := web.WithLocale(context.Background(), web.Locale{Language: language, Now: time.Unix(0, 0)}) // dates get their year
	amount := func(decimal string) string { return web.Money(ctx, decimal, f.account.Currency) }
	d := f.Data
	kbps, _ := strconv.ParseInt(d["speed_kbps"], 10, 64)
	next := "next_" + d["next_action"]
	if d["action"] == "suspend" && d["next_action"] == "suspend" {
		next = "next_suspend_others"
	}
	v := map[string]string{
		"account": cmp.Or(f.account.Number, f.account.ID), "balance": amount(cmp.Or(d["balance"], f.account.Balance)), "login": f.login, "plan": f.plan(ctx),
		"amount": amount(f.Amount.String()), "fee": amount(d["fee"]), "threshold": amount(d["threshold"]), "old_price": amount(d["old"]),
		"due": web.Day(ctx, d["due"]), "date": web.Day(ctx, d["from"]), "days": d["days"], "invoices": d["invoices"], "agency": d["agency"],
		"speed": web.Speed(ctx, kbps*1000), "next_step": strings.ReplaceAll(phrase(language, next), "{date}", web.Day(ctx, d["next_date"])),
		"usage": strings.NewReplacer("{quantity}", f.quantity(ctx), "{on}", naming.Part(ctx, &f.offering, d["on"])).Replace(phrase(language, d["metric"])),
	}
	for name, day := range map[string]string{"free_exit": d["leave_by"], "discount": d["discount_until"]} {
		if v[name] = ""; day != "" {
			v[name] = strings.NewReplacer("{date}", web.Day(ctx, day), "{amount}",
				amount(d["discount"])).Replace(phrase(language, name))
		}
	}
	v["effects"], v["next_bill"] = planEffects(ctx, language, d), nextBillWords(ctx, language, f.nextBill)
	if f.Kind == "plan.altered" && f.Amount > 0 {
		rise := strings.ReplaceAll(phrase(language, "effect_rise"), "{value}", v["amount"])
		v["effects"] = strings.TrimSpace(rise + " " + v["effects"])
	}
	if d["overdue"] != "" {
		v["amount"] = amount(d["overdue"])
	}
	if f.Kind == "balance.low" {
		v["balance"] = v["amount"] // as the region saw it
	}
	if n := f.invoice; n != nil {
		v["number"], v["amount"], v["amount_due"] = n.Number, amount(max(n.Total, -n.Total).String()), amount(n.AmountDue().String())
		v["due"] = web.Day(ctx, n.Due.Format(time.DateOnly))
		v["earlier"] = f.earlier.words(ctx, language, f.account.Currency)
		if v["earlier"] != "" { // the due date is that of the invoice's own part
			v["amount_due"] = amount((n.AmountDue() - n.CarriedForward()).String())
		}
	}
	f.addCorrection(ctx, language, v)
	for name, text := range v {
		v[name] = gsm.Replace(web.Plain(text))
	}
	return v
}

// plan names the offering. An event about a version has that version's name, which may no longer be the offering's.
func (f *facts) plan(ctx context.Context) string {
	if name := f.Data["plan"]; name != "" && name != f.offering.Name {
		return name
	}
	return naming.Of(ctx, f.offering.Name, f.offering.Names)
}

// quantity formats what a usage threshold has measured.
func (f *facts) quantity(ctx context.Context) string {
	n, _ := strconv.ParseInt(f.Data["quantity"], 10, 64)
	switch f.Data["unit"] {
	case "money":
		return web.Money(ctx, f.Amount.String(), f.account.Currency)
	case "units": // in millionths, like money
		return web.Decimal(ctx, money.Amount(n).String())
	case "bytes":
		return web.Bytes(ctx, n)
	case "seconds":
		return web.Duration(ctx, time.Duration(n)*time.Second)
	}
	return web.Number(ctx, n)
}
