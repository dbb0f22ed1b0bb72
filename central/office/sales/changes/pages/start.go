package pages

import (
	"cmp"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/leads"
	"meridian/central/office/sales/screening"
	"meridian/internal/web"
)

func relocatePage(r *console.Request, o *status.Overview, s *status.Service) error {
	return r.Redirect(web.URL(ordersPath+"/new", "process", string(changes.Relocation), "customer", o.ID, "service", s.ID), "")
}

// flowOf returns the page on which a known customer's order begins, or "" if it begins with the application.
func flowOf(r *console.Request, process changes.Process) string {
	customer := r.Query("customer")
	page := map[changes.Process]string{changes.NewConnection: "add-service", changes.PlanChange: "change-plan", changes.Termination: "terminate"}[process]
	switch {
	case process == changes.Repair:
		return "/console/tickets"
	case customer == "" && process != changes.NewConnection:
		return "/console/customers"
	case customer == "" || page == "" || r.Query("lead") != "":
		return ""
	}
	return frame.Link(customer, page, "service", r.Query("service"))
}

// readProcess reads the settings of the process that the page's address names.
func readProcess(r *console.Request) (changes.Settings, changes.ProcessList, error) {
	var all changes.ProcessList
	err := r.Get(processesAPI, &all)
	for _, s := range all.Items {
		if s.Process == cmp.Or(changes.Process(r.Query("process")), changes.NewConnection) {
			return s, all, nil
		}
	}
	return changes.Settings{}, all, cmp.Or[error](err, fault.New(fault.NotFound, "", "", web.T(r, "Nothing found"), ""))
}

func startPage(r *console.Request) error {
	settings, _, err := readProcess(r)
	if err != nil {
		return err
	}
	f, process := r.Form, settings.Process
	if flow := flowOf(r, process); flow != "" {
		return r.Redirect(flow, "")
	}
	in := changes.StartRequest{
		Process: process, Customer: cmp.Or(r.Query("customer"), f.Get("customer")), Subscription: r.Query("service"), Lead: r.Query("lead"),
		Kind: f.Get("kind"), NotDuplicate: f.Checked("not_duplicate"), ApplicationData: web.Bind(r, f, changes.ApplicationData{}),
	}
	if f.Get("customer") != "" { // the applicant turned out to be this customer, whose profile stays as it is
		in.Name, in.Phone, in.Email, in.Language = "", "", "", ""
	}
	var started changes.Order
	if r.Submitted() && r.Submit(ordersAPI, in, &started) {
		return r.Redirect(web.Path(ordersPath, started.ID), web.T(r, "The order is saved. You can leave it and continue later."))
	}
	known, err := readCustomer(r, r.Query("customer"))
	if err != nil {
		return err
	}
	head := web.Head{Title: processName(r, process), Back: web.Action{Label: web.T(r, "Orders"), Href: ordersPath}}
	var running, similar templ.Component
	if known.ID != "" {
		head.Back, running = web.Action{Label: known.Name, Href: frame.Link(known.ID, "")}, frame.RunningOrders(r, known.ID)
	} else if r.Submitted() {
		similar = duplicates(r, in.Applicant())
	}
	if i := slices.IndexFunc(known.Subscriptions, func(s records.Subscription) bool { return s.ID == in.Subscription }); i >= 0 {
		head.Details = []string{known.Subscriptions[i].Login}
		prefill(r, "region", known.Subscriptions[i].Home)
	} else if process != changes.NewConnection && known.ID != "" {
		return r.Redirect(frame.Link(known.ID, "relocate"), "")
	}
	if in.Lead != "" && known.ID == "" && !r.Submitted() {
		var lead leads.Applicant
		if err := r.Get(web.Path("/v1/leads", in.Lead, "contact"), &lead); err != nil {
			return err
		}
		prefill(r, "name", lead.Name, "kind", lead.Kind, "phone", lead.Phone, "email", lead.Email, "language", lead.Language,
			"region", lead.Region, "address.street", lead.Address, "code", lead.Code)
	}
	var steps []changes.Step
	for _, rule := range settings.Steps {
		if rule.Enabled {
			steps = append(steps, rule.Step)
		}
	}
	return r.Render(head.Title, web.Header(head), running, progress(process, steps, 0), panel(stepName(r, process, changes.Application),
		inside(f.Post(""), applicationFields(r, process, settings.Steps[0], known), web.Submit(web.T(r, "Start the order"), head.Back.Href), similar)))
}

// readCustomer returns an empty customer for an empty id.
func readCustomer(r *console.Request, id string) (*records.Customer, error) {
	var c records.Customer
	if id == "" {
		return &c, nil
	}
	return &c, r.Get(web.Path("/v1/customers", id), &c)
}

// duplicates lets the clerk order for a matching customer, or say that the applicant is somebody else.
func duplicates(r *console.Request, who screening.Applicant) templ.Component {
	var found screening.Findings
	if r.Post("/v1/screenings", who, &found) != nil || !changes.HasDuplicates(found) {
		return nil
	}
	parts := []templ.Component{screening.FindingsView(r, found), notDuplicateBox(r)}
	for _, d := range found.Duplicates {
		parts = append(parts, when(d.Strong, web.SubmitAs(web.T(r, "Order for the existing customer {name}", d.Name), "customer", d.Customer)))
	}
	return web.Group(parts...)
}

func notDuplicateBox(r *console.Request) templ.Component {
	return r.Form.Checkbox(web.Field{Name: "not_duplicate", Label: web.T(r, "This is a different customer")})
}

func addressFields(r *console.Request, required bool) templ.Component {
	return inside(web.Fieldset(web.T(r, "Service address")),
		r.Form.Input(web.Field{Name: "address.street", Label: web.T(r, "Street, house and flat"), Required: required}),
		r.Form.Input(web.Field{Name: "address.city", Label: web.T(r, "City"), Required: required}),
		r.Form.Input(web.Field{Name: "address.postcode", Label: web.T(r, "Postcode")}))
}

// unlessStored makes a field optional if the profile has a value for it.
func unlessStored(r *console.Request, field web.Field, masked string) web.Field {
	if masked != "" {
		field.Required, field.Hint = false, web.T(r, "Leave it empty to keep {value}.", web.LTR(r, masked))
	}
	return field
}

// applicationFields asks for what the process needs. known is empty for a new customer.
func applicationFields(r *console.Request, process changes.Process, rule changes.StepRule, known *records.Customer) templ.Component {
	f, connection := r.Form, process == changes.NewConnection
	field := func(name, kind string) web.Field {
		return web.Field{Name: name, Label: fieldName(r, name), Type: kind, Required: rule.Requires(name)}
	}
	if known.ID != "" {
		prefill(r, "name", known.Name)
	}
	kinds := []web.Option{{Value: "individual", Label: web.T(r, "Individual")}, {Value: "company", Label: web.T(r, "Company")}}
	return web.Group(
		when(process == changes.Termination, reasonSelect(r)),
		inside(web.Fieldset(web.T(r, "Customer")),
			when(connection, f.Input(web.Field{Name: "name", Label: web.T(r, "Name"), Required: true, Autofocus: known.ID == ""})),
			when(known.ID == "", f.Select(web.Field{Name: "kind", Label: web.T(r, "Kind"), Options: kinds}),
				f.Select(web.Field{Name: "language", Label: web.T(r, "Language"), Options: languageOptions(web.T(r, "Default"))})),
			f.Input(unlessStored(r, field("phone", "tel"), strings.Join(known.Phones, ", "))),
			f.Input(unlessStored(r, field("email", "email"), strings.Join(known.Emails, ", ")))),
		when(connection || process == changes.Relocation, addressFields(r, !connection || rule.Requires("address")), regionField(r, process)),
		when(connection, f.Input(field("code", "text"))),
		f.TextArea(field("note", "")))
}

func regionField(r *console.Request, process changes.Process) templ.Component {
	var list struct {
		Regions []struct {
			Name    string `json:"name"`
			Revoked bool   `json:"revoked"`
		} `json:"regions"`
	}
	if err := r.Get("/v1/regions", &list); err != nil {
		return problem(r, err)
	}
	field := web.Field{Name: "region", Label: web.T(r, "Region"), Required: true}
	for _, region := range list.Regions {
		if !region.Revoked {
			field.Options = append(field.Options, web.Option{Value: region.Name, Label: region.Name})
		}
	}
	if len(field.Options) > 1 {
		field.Options = slices.Insert(field.Options, 0, web.Option{Label: web.T(r, "Choose")})
	}
	if process == changes.Relocation {
		field.Hint = web.T(r, "Choosing another region moves the account with all its services.")
	}
	return r.Form.Select(field)
}
