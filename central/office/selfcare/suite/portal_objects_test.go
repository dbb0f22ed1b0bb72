package suite_test

import (
	"strings"
	"time"

	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/pure/money"
)

// This file holds what TestIsolation knows about the features. Extend it when a new route makes that test fail.

const (
	marker   = "Zebulon"
	street   = "Quince Lane 7"
	newPhone = "+4917099999999"

	publicPaths = "/my/api/branding /my/api/openapi.json /my/api/sign-in /my/api/sign-in/code /my/blocked /my/sign-in /my/sign-in/code /my/survey/{token}"
)

// refusedByRule has the writes that the owner's request reaches, and the rule of the feature that then refuses it.
var refusedByRule = map[string]string{
	"redeem-voucher":   "no voucher has this code",
	"rate-ticket":      "after it is closed",
	"buy-turbo":        "a plan change is under way",
	"renew-early":      "a plan change is under way",
	"preview-renewal":  "no paid period that can end early",
	"link-telegram":    "Telegram cannot be connected",
	"cancel-scheduled": "not a change that you can cancel",
	"buy-pack":         "your last purchase is still under way",
}

// comesLast has the writes that would make a later one fail.
var comesLast = map[string]int{"reply-to-ticket": 1}

// samples has the fields that a route's example tags cannot give, by operation id.
func (w walk) samples(have ids) map[string]object {
	transfer := object{"to": w.me.number, "code": "0"}
	return map[string]object{
		"send-code":        {"purpose": "transfer"},
		"preview-transfer": transfer,
		"send-transfer":    transfer,
		"change-contact":   {"code": "0", "contact": newPhone, "contact_code": "0"},
		"set-consents":     {"consents": object{"marketing_sms": true}},
		"change-plan":      {"date": "now"},
		"buy-turbo":        {"name": "turbo time", "price": "0.50"},
		"end-pause":        {"order": have["pause"]},
		"preview-pause":    {"from": inDays(60), "until": inDays(70)},
		"add-pause":        {"from": inDays(40), "until": inDays(50)},
	}
}

// formValues fill the pages' forms far enough to reach their routes.
func formValues() []string {
	return []string{
		"_step", "confirm", "amount", "5.00", "offering", "metered", "password", password, "again", password, "subject",
		"Hello", "text", "Hello", "score", "5",
	}
}

func inDays(n int) string { return time.Now().AddDate(0, 0, n).Format(time.DateOnly) }

func (w portalWorld) openShop() {
	w.Exec(`UPDATE offerings SET opt_in = false WHERE id = 'metered'`) // in self-care since release 0.5.0
	w.Post("/v1/card-gateways", object{"id": "test", "kind": "test"}, nil)
	w.Post("/v1/offerings", `
id: plus
name: Home Plus
currency: EUR
service: internet
services: [turbo]
recurring: [{name: monthly fee, price: "30.00", every: 30 days}]
usage:
  - {name: data, unit: bytes, rates: [{price: 0.10 per GB}]}
  - {name: speed pack, unit: events, rates: [{price: "3.00"}]}
  - {name: turbo time, service: turbo, unit: seconds, counted: period, every: day, max_period: "2.00", rates: [{price: 0.50 per 30m, next: 30m}]}
allowances:
  - {name: included, unit: bytes, amount: 5GB, every: 30 days}
  - {name: full speed, unit: bytes, amount: 5GB, sold_by: speed pack, valid_for: 30 days}
profile: {up: 20Mbit, down: 200Mbit, session_limit: 1, interim: 60s}
profiles: [{name: fast, up: 40Mbit, down: 500Mbit}]
switches: [{when: [{kind: turbo}], profile: fast}]
reservation: {quota: 10MB, ttl: 180s}
overrun: owed
`, nil)
}

// ids has one id of each kind.
type ids map[string]string

// holder is a signed-in customer with an object of each kind.
type holder struct {
	*portaltest.Client
	ids    ids
	number string // of the account
}

func (w portalWorld) furnish(name, deposit string) holder {
	s := w.Sell(testkit.Sale{Login: name, Offering: "plus"})
	var paid struct{ ID string }
	w.Post("/v1/deposits", object{"account": s.Account, "amount": deposit, "currency": "EUR", "method": "bank"}, &paid)
	s.Payment = paid.ID
	w.Post("/v1/customers/change", object{"customer": s.Customer, "addresses": []object{{"street": street}}}, nil)
	h := holder{Client: w.site.SignIn(s.Customer), ids: ids{
		"customer": s.Customer, "account": s.Account, "subscription": s.Subscription, "payment": s.Payment, "entry": "payment/" + s.Payment,
	}}
	h.number = w.accountNumber(s.Account)
	h.ids["invoice"] = w.debitNote(s.Customer, s.Account, manualLine("Cable for "+name, 10*money.Micro)).ID
	create := func(kind, path string, body object) {
		var made struct{ ID string }
		h.Post("/my/api/"+path, body, &made)
		h.ids[kind] = made.ID
	}
	create("card_payment", "accounts/"+s.Account+"/card-payments", object{"amount": "5.00"})
	create("order", "services/"+s.Subscription+"/packs", object{"name": "speed pack", "price": "3.00"})
	create("pause", "services/"+s.Subscription+"/pauses", object{"from": inDays(10), "until": inDays(20)})
	create("ticket", "tickets", object{
		"subject": "From " + name, "text": "Help " + name,
		"files": []object{{"name": "note.txt", "data": []byte("Notes of " + name)}},
	})
	h.ids["file"], h.ids["line"] = w.sql(`SELECT id FROM ticket_files WHERE ticket = $1`, h.ids["ticket"]), "1"
	return h
}

// shownIn reports whether a text has the owner's name, phone, deposit or one of their ids.
func (h holder) shownIn(text string) bool {
	for _, id := range h.ids {
		if len(id) > 20 && strings.Contains(text, id) {
			return true
		}
	}
	return strings.Contains(text, marker) || strings.Contains(text, h.Phone) || strings.Contains(text, "7351.00") || strings.Contains(text, "7,351.00")
}

// snapshot returns the rows that a customer's requests can change, and that no background work does.
func (w portalWorld) snapshot(h holder) (rows string) {
	for _, x := range [][2]string{
		{"(SELECT customer, parent, details, wrapped_key, personal FROM customer_profiles) AS x WHERE customer", "customer"},
		{"portal_passwords AS x WHERE customer", "customer"},
		{"buckets AS x WHERE account", "account"}, {"subscriptions AS x WHERE account", "account"}, {"orders AS x WHERE account", "account"},
		{"payments AS x WHERE account", "account"}, {"(SELECT id, account, state FROM card_links) AS x WHERE account", "account"},
		{"(SELECT id, customer, state, rating FROM tickets) AS x WHERE customer", "customer"},
		{"ticket_messages AS x WHERE from_customer AND ticket", "ticket"}, {"ticket_disputes AS x WHERE invoice", "invoice"},
	} {
		rows += w.sql(`SELECT row_to_json(x)::TEXT FROM `+x[0]+` = $1 ORDER BY 1`, h.ids[x[1]])
	}
	return rows + w.sql(`SELECT key FROM idempotency WHERE operator = $1 ORDER BY key`, "customer "+h.ids["customer"])
}
