// Package showcase fills the demo with what makes its console worth opening: staff, plans,
// customers, companies, debtors, invoices, a bank statement, waiting approvals and live traffic, in several regions.
//
// In a new demo, MakeHistory first takes these customers through twelve months on the clock of a sandbox.
//
// Everything is created through the API, by the staff user whose job it is. Every request has a
// fixed idempotency key, so a run that was interrupted can be repeated.
package showcase

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
)

// Password is that of every staff user of the demo.
const Password = "meridian-demo-console" //nolint:gosec // printed by the demo, which listens on loopback only

//go:embed plans.yaml
var plans string

// Member is a staff user of the demo.
type Member struct{ Login, Name, Role, Region string }

// Staff lists the users beside admin.
func Staff() []Member {
	return []Member{
		{"agent", "Omar Haddad", "agent", ""},
		{"cashier", "Vera Lapina", "cashier", ""},
		{"finance", "Grace Kendal", "finance", ""},
		{"marketer", "Lewis Penrose", "marketer", ""},
		{"noc", "Tariq Mansour", "noc", ""},
		{"analyst", "Daria Gromova", "analyst", ""},
		{"security", "Henry Stanway", "security", ""},
		{"agent-south", "Salma Darwish", "agent", plant.South},
	}
}

type object = map[string]any

// builder sends requests until one fails.
type builder struct {
	ctx   context.Context //nolint:containedctx // it lives for one call of Create
	plant *plant.Plant
	as    map[string]*apiclient.Client // by login
	err   error
}

func newBuilder(ctx context.Context, p *plant.Plant) *builder {
	return &builder{ctx: ctx, plant: p, as: clients(p)}
}

// Create fills the centre, or adds the present to what MakeHistory has made. Both regions must be running.
func Create(ctx context.Context, p *plant.Plant) error {
	b := newBuilder(ctx, p)
	if p.History.Done {
		b.addNewcomers()
	} else {
		b.addAtOnce()
	}
	b.addPortal()
	b.addLargeDeposit()
	b.addBankStatement()
	b.addPayments()
	b.addTickets()
	b.addSupport()
	b.addLeads()
	b.addOrders()
	b.addBranches()
	b.addAnalysis()
	b.addEquipment()
	return b.err
}

// addFoundations adds what must exist before the first customer, and the companies.
func (b *builder) addFoundations() {
	if b.err == nil {
		b.err = SetUpSeller(b.ctx, b.plant)
	}
	b.addStaff()
	if b.err == nil {
		b.err = b.plant.EnsureOffering(b.ctx, "fibre-100", plans)
	}
	b.addGateways(gateways(b.plant.Layout))
	b.post("finance", "/v1/collections/policies", "standard", object{"class": "standard", "active": true, "steps": []object{
		{"days": 1, "action": "remind"}, {"days": 10, "action": "slow_down", "speed_kbps": 1000}, {"days": 20, "action": "suspend"},
	}})
	b.addCompanies()
}

// addAtOnce stands in for the history in a directory that has none: everybody joins today, and is billed at once.
func (b *builder) addAtOnce() {
	b.addFoundations()
	payments := map[string]string{}
	for _, l := range lines() {
		payments[l.id] = b.addLine(l)
	}
	for _, l := range lines() {
		b.addStory(l, payments[l.id])
	}
	b.billNow()
}

// addNewcomers adds the customers and the stories of today to a history.
func (b *builder) addNewcomers() {
	for _, l := range historicLines() {
		if l.joins == today {
			b.addLine(l)
		}
		if l.story == unpaid || l.story == wrongPassword {
			b.addStory(l, "")
		}
	}
}

func (b *builder) addStaff() {
	b.post("admin", "/v1/users/admin/sign-in/password", "admin", object{"password": Password})
	for _, m := range Staff() {
		b.addMember(m)
		b.post("admin", "/v1/users/"+m.Login+"/sign-in/password", m.Login, object{"password": Password})
	}
}

func (b *builder) addMember(m Member) {
	user := object{"login": m.Login, "name": m.Name, "role": m.Role, "token": tokenOf(b.plant, m.Login)}
	if m.Region != "" {
		user["regions"] = []string{m.Region}
	}
	if b.err == nil {
		b.err = b.plant.Ensure(b.ctx, "/v1/users/"+m.Login, func(context.Context) error {
			b.post("admin", "/v1/users", m.Login, user)
			return b.err
		})
	}
}

// tokenOf derives a staff user's API token from the admin's, so that a later run knows it too.
func tokenOf(p *plant.Plant, login string) string {
	sum := sha256.Sum256([]byte(p.Token + login))
	return hex.EncodeToString(sum[:])
}

// RegionalCredential issues the user noc a new credential for the consoles of the first region's nodes.
func RegionalCredential(ctx context.Context, p *plant.Plant) (string, error) {
	noc := apiclient.New(p.CentreHTTP(), tokenOf(p, "noc"))
	defer noc.Close()
	text, err := noc.Send(ctx, "/v1/regional-credentials", rand.Text(), object{"region": plant.Region})
	var out struct {
		Credential string `json:"credential"`
	}
	if err == nil {
		err = json.Unmarshal([]byte(text), &out)
	}
	return out.Credential, err
}

// post sends a write as a user. name tells it from other writes to the path. A write that an interrupted run has made
// with another body, on another day or by another version, counts as done.
func (b *builder) post(user, path, name string, body object) {
	if b.err != nil {
		return
	}
	b.create(user, path, name, body)
	refusal, refused := errors.AsType[*apiclient.APIError](b.err)
	if refused && refusal.Status == http.StatusConflict && refusal.Field == "Idempotency-Key" {
		b.err = nil
	}
}

// create sends a write as a user, and returns the id in the response. To get the id again, a later run must send the
// same body.
func (b *builder) create(user, path, name string, body object) string {
	if b.err != nil {
		return ""
	}
	var text string
	err := plant.Resend(b.ctx, func(ctx context.Context) (err error) {
		text, err = b.as[user].Send(ctx, path, "showcase"+path+"/"+name, body)
		return err
	})
	var out struct {
		ID string `json:"id"`
	}
	if err == nil {
		err = json.Unmarshal([]byte(text), &out)
	}
	if err != nil {
		b.err = fmt.Errorf("%s %s as %s: %w", path, name, user, err)
	}
	return out.ID
}

// read decodes a document of the centre into out.
func (b *builder) read(path string, out any) {
	if b.err == nil {
		b.err = b.plant.Read(b.ctx, path, out)
	}
}

// first returns the first item of a list, which must have one.
func first[T any](b *builder, path string) (item T) {
	var list struct{ Items []T }
	if b.read(path, &list); len(list.Items) > 0 {
		return list.Items[0]
	}
	if b.err == nil {
		b.err = fmt.Errorf("%s lists nothing", path)
	}
	return item
}

// readUntil reads a document into out until done reports true.
func (b *builder) readUntil(path string, out any, done func() bool) {
	b.await(func(ctx context.Context) error {
		if err := b.plant.Read(ctx, path, out); err != nil {
			return err
		}
		if !done() {
			return fmt.Errorf("%s is not ready", path)
		}
		return nil
	})
}

func (b *builder) addCompanies() {
	for _, c := range companies() {
		b.post("agent", "/v1/customers", c.id, object{
			"id": c.id, "kind": "company", "name": c.name, "language": c.language, "tax_number": c.taxNumber, "credit_class": "A",
			"tags": []string{"key-account"}, "emails": []string{"accounts@" + c.id + ".example"},
			"addresses": []object{c.address},
		})
		b.post("agent", "/v1/accounts", c.id, object{"id": c.account(), "customer": c.id, "currency": plant.Currency})
		b.post("finance", "/v1/accounts/"+c.account()+"/billing-profile", c.id, object{"consolidated": true})
	}
}

// addLine creates a customer with an account and a service, and returns the id of their first payment.
func (b *builder) addLine(l line) string {
	b.post("agent", "/v1/customers", l.id, l.customer)
	b.post("agent", "/v1/accounts", l.id, object{"id": l.account(), "customer": l.id, "currency": plant.Currency})
	if l.payer != "" {
		b.post("agent", "/v1/accounts/"+l.account()+"/payer", l.id, object{"payer": l.payer})
	}
	if l.creditLimit != "" {
		b.post("finance", "/v1/accounts/"+l.account()+"/credit-limit", l.id, object{"amount": l.creditLimit, "kind": "fixed"})
	}
	payment := ""
	if l.deposit != "" {
		clerk := "finance"
		if l.method == "cash" {
			clerk = "cashier"
		}
		payment = b.create(clerk, "/v1/deposits", l.id, object{"account": l.account(), "amount": l.deposit, "currency": plant.Currency, "method": l.method})
	}
	b.post("agent", "/v1/subscriptions", l.id, object{
		"id": l.subscription(), "account": l.account(), "home": l.region, "login": l.login, "password": l.password(), "offering": l.plan,
	})
	return payment
}

// addStory adds what happens to a line after the sale. payment is the first one of a debtor.
func (b *builder) addStory(l line, payment string) {
	note := func(text string) { b.post("agent", "/v1/customers/"+l.id+"/notes", l.id, object{"text": text}) }
	switch l.story {
	case debtor:
		b.awaitCharge(l)
		b.post("finance", "/v1/chargebacks", l.id, object{"payment": payment, "reason": "The bank returned the direct debit"})
		note("Called about the returned payment. Will pay at the desk this week.")
	case barred:
		b.awaitCharge(l)
		b.post("agent", "/v1/orders", l.id, object{"subscription": l.subscription(), "action": "bar", "reason": "Router reported stolen"})
	case unpaid:
		note("Connected today. Will pay the first month at the desk.")
	case wrongPassword:
		note("Has a new router and is setting it up.")
	case upgraded:
		b.awaitCharge(l)
		b.post("agent", "/v1/orders", l.id, object{"subscription": l.subscription(), "action": "change_offering", "offering": "fibre-500"})
		note("Works from home now and wants a faster line.")
	case ordinary, leaver:
	}
}

// addLargeDeposit is above the cashier's limit, so it waits in the approvals inbox.
func (b *builder) addLargeDeposit() {
	all := lines()
	b.post("cashier", "/v1/deposits", "large", object{
		"account": all[len(all)-1].account(), "amount": "5400.00", "currency": plant.Currency, "method": "cash", "reference": "Three years in advance",
	})
}

// awaitCharge waits until the line's first fee has reached the centre.
func (b *builder) awaitCharge(l line) {
	b.await(func(ctx context.Context) error {
		s, err := b.plant.Centre.Statement(ctx, l.account())
		if err == nil && s.Charges == "0.00" {
			err = fmt.Errorf("region %s has not charged the first fee of %s", l.region, l.login)
		}
		return err
	})
}
