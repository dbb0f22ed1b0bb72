package pages

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func loadOwnFields(r *console.Request) (ownfields.List, error) {
	var all api.List[ownfields.OwnField]
	err := r.Get(ownfields.Route, &all)
	return all.Items, err
}

func ownInput(ctx context.Context, f *ownfields.OwnField) web.Field {
	input := web.Field{Name: ownfields.Prefix + f.Key, Label: f.Label(ctx)}
	switch f.Kind {
	case ownfields.Date:
		input.Type = "date"
	case ownfields.Number:
		input.Type = "decimal"
	case ownfields.Choice:
		input.Options = web.Options(f.Choices...)
	}
	return input
}

// ownInputs shows a retired field, or a removed choice, only where it has a value.
func ownInputs(ctx context.Context, form *web.Form, fields ownfields.List) (inputs []templ.Component) {
	for i := range fields {
		f := &fields[i]
		input := ownInput(ctx, f)
		if f.Personal && form.Checked("blind") {
			input.Hint = web.T(ctx, "Leave it empty to keep the stored value.")
		}
		switch value := form.Get(input.Name); {
		case f.Retired && value == "":
		case f.Kind == ownfields.Choice:
			if input.Options = slices.Insert(input.Options, 0, web.Option{Label: web.None}); value != "" &&
				!slices.Contains(f.Choices, value) {
				input.Options = append(input.Options, web.Option{Value: value, Label: value})
			}
			inputs = append(inputs, form.Select(input))
		default:
			inputs = append(inputs, form.Input(input))
		}
	}
	return inputs
}

func fillOwn(form *web.Form, values map[string]string) {
	for key, value := range values {
		form.Set(ownfields.Prefix+key, value)
	}
}

func readOwn(form *web.Form, fields ownfields.List) map[string]string {
	out := map[string]string{}
	for _, f := range fields {
		name := ownfields.Prefix + f.Key
		value := form.Get(name)
		if f.Kind == ownfields.Number {
			value = form.Decimal(name)
		}
		if kept := value == "" && f.Personal && form.Checked("blind"); form.Values.Has(name) && !kept {
			out[f.Key] = value
		}
	}
	return out
}

func ownCell(ctx context.Context, f *ownfields.OwnField, value string) web.Cell {
	if f.Kind == ownfields.Date && value != "" && value != ownfields.Mask {
		return web.Cell{Text: web.Day(ctx, value), Export: value}
	}
	return web.Text(value)
}

func ofRecord(c *records.Record) ownfields.Values {
	return ownfields.Values{Plain: c.Own, Personal: c.OwnPersonal}
}

func ofService(s *records.Subscription) (v ownfields.Values) {
	if s.Own != nil {
		v.Plain = *s.Own
	}
	if s.OwnPersonal != nil {
		v.Personal = *s.OwnPersonal
	}
	return v
}

func ownFacts(ctx context.Context, fields ownfields.List, v ownfields.Values) []web.Fact {
	return db.Column(fields, func(f ownfields.OwnField) web.Fact {
		return web.Fact{Label: f.Label(ctx), Value: ownCell(ctx, &f, v.Get(f.Key)), Hide: v.Get(f.Key) == ""}
	})
}

func ownColumns[T any](ctx context.Context, fields ownfields.List, of func(*T) ownfields.Values) []web.Column[T] {
	return db.Column(fields, func(f ownfields.OwnField) web.Column[T] {
		return web.Column[T]{Title: f.Label(ctx), Numeric: f.Kind == ownfields.Number,
			Cell: func(row T) web.Cell { return ownCell(ctx, &f, of(&row).Get(f.Key)) }}
	})
}

// withOwnFields gives a list the filters of all own fields, and its files the columns of its owner's.
func withOwnFields[T any](r *console.Request, l *console.List[T], owner string, of func(*T) ownfields.Values) error {
	all, err := loadOwnFields(r)
	all = slices.DeleteFunc(all, func(f ownfields.OwnField) bool { return f.Personal && !r.Can(access.PersonalRead) })
	for i := range all {
		l.Filters = append(l.Filters, ownInput(r, &all[i]))
	}
	if l.ExportColumns == nil {
		l.ExportColumns = l.Columns
	}
	l.ExportColumns = slices.Concat(l.ExportColumns, ownColumns(r, all.Of(owner), of))
	return err
}

// joinOwnFilters turns a page's filter for each field into the routes' one parameter.
func joinOwnFilters(query url.Values) {
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if key, own := strings.CutPrefix(name, ownfields.Prefix); own {
			query.Set("fields", strings.TrimPrefix(query.Get("fields")+"\n"+key+"="+query.Get(name), "\n"))
			query.Del(name)
		}
	}
}

func (d *details) serviceColumns(ctx context.Context) []web.Column[records.Subscription] {
	login := web.Column[records.Subscription]{Title: web.T(ctx, "Login"), Cell: func(s records.Subscription) web.Cell {
		cell := web.ID(cmp.Or(s.Login, s.Offering))
		if d.r.Can(access.CustomersWrite) {
			cell.Href = frame.Link(d.ID, "service-fields", "service", s.ID)
		}
		return cell
	}}
	return slices.Insert(ownColumns(ctx, d.own.Of(ownfields.Service), ofService), 0, login)
}

func serviceFieldsPage(r *console.Request) error {
	d, err := loadDetails(r)
	if err != nil {
		return err
	}
	f, fields, back := r.Form, d.own.Of(ownfields.Service), frame.Link(d.ID, "details")
	i := slices.IndexFunc(d.Subscriptions, func(s records.Subscription) bool { return s.ID == r.Query("service") })
	if i < 0 {
		return r.Redirect(back, "")
	}
	s := &d.Subscriptions[i]
	route := web.Path("/v1/subscriptions", s.ID)
	if !r.Submitted() {
		if r.Can(access.PersonalRead) && r.Can(access.CustomersReveal) && r.Get(route+"/personal", s) == nil {
			fillOwn(f, ofService(s).Personal)
		} else {
			f.Set("blind", "true")
		}
		fillOwn(f, ofService(s).Plain)
	} else if r.Submit(route+"/fields", map[string]any{"fields": readOwn(f, fields)}, nil) {
		return r.Redirect(back, web.T(r, "The details were saved."))
	}
	head := web.Head{Title: web.T(r, "Fields of services"), Details: []string{s.Login},
		Back: web.Action{Label: nameOf(r, d.Name), Href: back}}
	return r.Render(head.Title, web.Header(head), plainForm(f, back, append(ownInputs(r, f, fields), f.Hidden("blind"))...))
}
