package loginrules

import (
	"cmp"
	"strconv"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/web"
)

// devicesPage shows and changes a service's binding and identifiers.
func devicesPage(r *console.Request) error {
	o, err := frame.Load(r, "service", r.Query("service"), "after", r.Query("after"))
	if err != nil {
		return err
	}
	title := web.T(r, "Device and line")
	head := web.Head{Title: title, Back: web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")}}
	if r.Query("service") == "" && o.Total != 1 {
		return r.Render(title, web.Header(head),
			chooseService(o, []web.Column[status.Service]{{Title: web.T(r, "Login"), Cell: func(s status.Service) web.Cell {
				return web.Link(cmp.Or(s.Login, s.ID), frame.Link(o.ID, "devices", "service", s.ID)).WithNote(s.Plan.Name)
			}}}))
	}
	if len(o.Services) == 0 {
		return fault.New(fault.NotFound, "", "", web.T(r, "This customer has no such service."), "")
	}
	s := &o.Services[0]
	head.Details = []string{s.Plan.Name, s.Login}
	route, self := web.Path("/v1/subscriptions", s.ID), frame.Link(o.ID, "devices", "service", s.ID)
	if changeDevices(r, s.ID) {
		return r.Redirect(self, web.T(r, "Saved. It applies as soon as the change reaches the region."))
	}
	if r.Form.Get("do") == "remove" {
		return r.Render(title, web.Header(head), removeIdentifierView(r.Form, self))
	}
	var b BindingState
	var list api.List[loginrule.Identifier]
	var fixed struct{ Address string }
	if err := r.Get(route, &fixed); err != nil {
		return err
	}
	if err := r.Get(route+"/binding", &b); err != nil {
		return err
	}
	if err := r.Get(route+"/identifiers", &list); err != nil {
		return err
	}
	table := web.Table([]web.Column[loginrule.Identifier]{
		{Title: web.T(r, "Type"), Cell: func(id loginrule.Identifier) web.Cell { return web.Text(typeName(r, id.Type)) }},
		{Title: web.T(r, "Identifier"), Cell: func(id loginrule.Identifier) web.Cell { return web.ID(id.Value).WithNote(id.Within) }},
		{Cell: func(id loginrule.Identifier) web.Cell {
			return web.Custom(removeButton(web.NewForm("do", "remove", "type", id.Type, "value", id.Value, "within", id.Within)))
		}},
	}, list.Items, web.T(r, "The service is known only by its login."))
	return r.Render(title, web.Header(head), devicesView(b, table, formFor(r, "reset"),
		formFor(r, "bind", "mac", b.MAC, "exempt", strconv.FormatBool(b.Exempt)), formFor(r, "add", "type", loginrule.MAC),
		formFor(r, "address", "address", fixed.Address)))
}

// changeDevices carries out the form that was submitted, if any, and reports success.
func changeDevices(r *console.Request, id string) bool {
	f, route := r.Form, web.Path("/v1/subscriptions", id)
	switch f.Get("do") {
	case "address":
		return r.Submit("/v1/subscriptions/address", map[string]string{"subscription": id, "address": f.Get("address")}, nil)
	case "reset", "bind":
		return r.Submit(route+"/binding", web.Bind(r, f, BindingChange{}), nil)
	case "add":
		return f.Require(r, "value") && r.Submit(route+"/identifiers", web.Bind(r, f, loginrule.Identifier{}), nil)
	case "remove":
		return f.Confirmed() &&
			r.Submit(route+"/identifiers/remove",
				loginrule.Identifier{Type: f.Get("type"), Value: f.Values.Get("value"), Within: f.Get("within")}, nil)
	}
	return false
}

// place is where the service is known to be bound.
func (b BindingState) place() loginrule.Place {
	place := *cmp.Or(b.Learned, &loginrule.Place{})
	place.MAC = cmp.Or(b.MAC, place.MAC)
	return place
}
