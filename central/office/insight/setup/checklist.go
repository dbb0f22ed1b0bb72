package setup

import (
	"context"
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/network/live"
	"meridian/central/office/platform/backups"
	"meridian/internal/web"
)

// maxAsked is how many NAS are asked about, because each may wait for its region.
const maxAsked = 3

// step is a line of the checklist.
type step struct {
	key, title, text string
	done             bool
	actions          []web.Action    // none while an earlier step is missing
	details          templ.Component // may be nil
}

// to returns a link to a page of the step.
func (st *step) to(label, page string) web.Action {
	return web.Action{Label: label, Href: web.URL(checklistPath+"/step", "name", st.key, "page", page)}
}

// checklist derives the steps from the data. After an error it reads no more.
type checklist struct {
	r        *console.Request
	progress progress
	steps    []step
	err      error
}

func (c *checklist) get(target string, out any) {
	if c.err == nil {
		c.err = c.r.Get(target, out)
	}
}

func (c *checklist) has(target string) bool {
	var list api.List[struct{}]
	c.get(target, &list)
	return len(list.Items) > 0
}

func (c *checklist) done() (n int64) {
	for _, st := range c.steps {
		if st.done {
			n++
		}
	}
	return n
}

func (c *checklist) finished() bool { return c.done() == int64(len(c.steps)) }

func (s *service) progress(ctx context.Context) (progress, error) {
	return store.Read(ctx, s.env.DB, "setup.progress", loadProgress)
}

// checklist reads the steps, and remembers the first packet and the end.
func (s *service) checklist(r *console.Request, p progress) (*checklist, error) {
	c := &checklist{r: r, progress: p}
	plan := c.plan()
	c.steps = []step{c.company(), plan, c.router()}
	c.steps = append(c.steps, c.customersAndInvoice(plan.done)...)
	c.steps = append(c.steps, c.retention())
	if s.env.Sandbox == nil {
		c.steps = append(c.steps, c.backups())
	}
	if c.err != nil {
		return nil, c.err
	}
	if i := slices.IndexFunc(c.steps, func(st step) bool { return !st.done && len(st.actions) > 0 }); i >= 0 {
		c.steps[i].actions[0].Primary = true
	}
	if c.progress.Hidden = p.Hidden || c.finished(); c.progress == p {
		return c, nil
	}
	return c, s.env.DB.Do(r, "setup.advance", func(ctx context.Context, tx store.Tx) error {
		return changeProgress(ctx, tx, func(p *progress) {
			p.Hidden, p.RouterHeard = p.Hidden || c.finished(), p.RouterHeard || c.progress.RouterHeard
		})
	})
}

func (c *checklist) company() step {
	r := c.r
	var seller entities.Entity
	var tax runs.DefaultTax
	c.get("/v1/entities/"+entities.DefaultID, &seller)
	c.get("/v1/billing/tax/default", &tax)
	st := step{key: "company", title: web.T(r, "Company and tax"), text: web.T(r, "Invoices name your company, and show the tax in your prices.")}
	switch {
	case tax.Missing || seller.Unnamed() && tax.Code == "":
		st.actions = []web.Action{st.to(web.T(r, "Enter company and tax"), "/console/billing/tax/default")}
	case seller.Unnamed():
		st.actions = []web.Action{st.to(web.T(r, "Enter the company"), web.Path("/console/entities", seller.ID, "edit"))}
	default:
		if st.done, st.text = true, seller.Name; seller.Bank.IBAN+seller.Bank.Account == "" {
			st.details = web.Notice(web.Warn, "", web.T(r, "Invoices name no bank account to pay into."),
				st.to(web.T(r, "Enter the bank account"), web.Path("/console/entities", seller.ID, "edit")))
		}
	}
	return st
}

func (c *checklist) plan() step {
	r := c.r
	var plans api.List[struct{ Name string }]
	var installation api.Installation
	c.get("/v1/catalog/offerings?limit=1", &plans)
	c.get("/v1/installation", &installation)
	st := step{key: "plan", title: web.T(r, "A plan"), done: len(plans.Items) > 0}
	if st.done {
		st.text = plans.Items[0].Name
		return st
	}
	st.text = web.T(r, "Start from an example, and enter your price.")
	if installation.Currency != "" && installation.Zone != "" {
		st.text += " " + web.T(r, "Prices are in {currency}, and days are those of {zone}. For others, start Meridian again with {flags} first.",
			string(installation.Currency), installation.Zone, web.LTR(r, "--currency, --zone"))
	}
	st.actions = []web.Action{st.to(web.T(r, "Choose a plan"), "/console/catalog/drafts/new?example=unlimited")}
	return st
}

func (c *checklist) router() step {
	r := c.r
	st := step{key: "router", title: web.T(r, "A router"), text: web.T(r, "Your router (NAS) asks Meridian about each login, and reports the usage.")}
	if st.done = c.progress.RouterHeard; st.done {
		return st
	}
	var registry struct{ NAS []live.NAS }
	c.get(web.URL("/v1/nas", "limit", strconv.Itoa(maxAsked)), &registry)
	if len(registry.NAS) == 0 {
		st.actions = []web.Action{st.to(web.T(r, "Add a router"), c.addNASPage())}
		return st
	}
	var shown live.NASContact
	for i := 0; i < len(registry.NAS) && !st.done && c.err == nil; i++ {
		var contact live.NASContact
		contact, c.err = live.ReadContact(r, registry.NAS[i].ID)
		if st.done = contact.Heard(); i == 0 || st.done {
			shown = contact
		}
	}
	// An open page learns of the first packet by a refresh, which must still have the part that says so.
	if c.progress.RouterHeard = st.done; !st.done || web.Background(r.HTTP) {
		st.details = live.Instructions(r, shown)
	}
	return st
}

// addNASPage is the form in the only region, or else the list of regions.
func (c *checklist) addNASPage() string {
	var regions api.List[live.RegionState]
	c.get("/v1/network/regions", &regions)
	if open := slices.DeleteFunc(regions.Items, func(s live.RegionState) bool { return s.State == live.Closed }); len(open) == 1 {
		return web.Path("/console/regions", open[0].Name, "add-nas")
	}
	return "/console/regions"
}

func (c *checklist) customersAndInvoice(hasPlan bool) []step {
	r := c.r
	people := step{
		key: "customers", title: web.T(r, "Customers"),
		text: web.T(r, "Add one with a service and a first payment, or import them from a spreadsheet."),
	}
	invoice := step{
		key: "invoice", title: web.T(r, "The first invoice"),
		text: web.T(r, "It needs no month end: it has what the customer was charged so far, such as the first fee."),
	}
	people.done = c.has("/v1/subscriptions?limit=1")
	invoice.done = c.has("/v1/invoices?kind=invoice&limit=1")
	if !people.done && hasPlan {
		people.actions = []web.Action{people.to(web.T(r, "Add a customer"), "/console/customers/new"), people.to(web.T(r, "Import a file"), importPath)}
		var without api.List[struct{ ID string }]
		if c.get("/v1/customers?limit=1", &without); len(without.Items) > 0 {
			people.actions[0] = people.to(web.T(r, "Add a service"), frame.Link(without.Items[0].ID, "add-service"))
		}
	}
	if people.done && !invoice.done {
		c.offerInvoice(&invoice)
	}
	return []step{people, invoice}
}

// offerInvoice prefers a customer whose service runs. Any other must pay before a fee is charged.
func (c *checklist) offerInvoice(st *step) {
	for _, status := range []string{"active", "unpaid", ""} {
		var list api.List[records.Subscription]
		if c.get(web.URL("/v1/subscriptions", "status", status, "limit", "1"), &list); len(list.Items) == 0 {
			continue
		}
		s := list.Items[0]
		st.text = web.Join(c.r, st.text, s.CustomerName)
		st.actions = []web.Action{st.to(web.T(c.r, "Preview the invoice"), invoicePage(s.Account)),
			st.to(web.T(c.r, "Take payment"), frame.Link(s.Customer, "pay", "account", s.Account))}
		if status == "unpaid" {
			st.actions = st.actions[1:]
		}
		return
	}
}

func (c *checklist) backups() step {
	var state backups.BackupState
	c.get("/v1/backups", &state)
	st := step{key: "backups", title: web.T(c.r, "Backups"),
		text: web.T(c.r, "Keep the backups on another disk, and their passphrase in a safe place.")}
	st.done = !state.NeedsBackups && !state.NeedsDisk && !state.NeedsPassphrase
	if !st.done {
		st.actions = []web.Action{{Label: web.T(c.r, "Secure the backups"), Href: "/console/backups"}}
	}
	return st
}

func invoicePage(account string) string { return web.Path("/console/accounts", account, "invoice-now") }
