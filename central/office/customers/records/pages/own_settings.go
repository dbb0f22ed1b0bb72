package pages

import (
	"context"
	"strings"

	"meridian/central/database/db"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const ownFieldsPath = "/console/own-fields"

func ownOptions(ctx context.Context, codes ...string) []web.Option {
	words := map[string]string{ownfields.Customer: web.Mark("Customers"), ownfields.Service: web.Mark("Services"),
		ownfields.Text: web.Mark("Text"), ownfields.Number: web.Mark("Numeric value"), ownfields.Date: web.Mark("Date"),
		ownfields.Choice: web.Mark("Choice from a list")}
	return db.Column(codes, func(code string) web.Option { return web.Option{Value: code, Label: web.T(ctx, words[code])} })
}

func ownFieldsPage(r *console.Request) error {
	type row = ownfields.OwnField
	return console.List[row]{Title: web.T(r, "Own fields"), Path: ownfields.Route, Above: settingsTabs(r, ownFieldsPath),
		Empty:   web.T(r, "Add a field for what you record about customers or services, such as a floor or a switch port."),
		Actions: []web.Action{{Label: web.T(r, "Add a field"), Href: ownFieldsPath + "/edit", Primary: true}},
		Columns: []web.Column[row]{
			{Title: web.T(r, "Field name"), Cell: func(f row) web.Cell {
				return web.Link(f.Label(r), web.URL(ownFieldsPath+"/edit", "field", f.Key))
			}},
			{Title: web.T(r, "Key"), Cell: func(f row) web.Cell { return web.ID(f.Key) }},
			{Title: web.T(r, "Belongs to"), Cell: func(f row) web.Cell { return web.Text(ownOptions(r, f.Of)[0].Label) }},
			{Title: web.T(r, "Kind"), Cell: func(f row) web.Cell {
				cell := web.Text(ownOptions(r, f.Kind)[0].Label)
				if f.Personal {
					cell.Note = web.T(r, "Personal data")
				}
				if f.Retired {
					cell.Note = web.Join(r, cell.Note, web.T(r, "No longer used"))
				}
				return cell
			}},
		}}.Serve(r)
}

func ownFieldPage(r *console.Request) error {
	all, err := loadOwnFields(r)
	if err != nil {
		return err
	}
	f, old := r.Form, all.Find(r.Query("field"))
	head := web.Head{Title: web.T(r, "Add a field"), Back: web.Action{Label: web.T(r, "Own fields"), Href: ownFieldsPath}}
	if r.Submitted() {
		in := web.Bind(r, f, ownfields.OwnField{})
		if in.Choices = f.List("choices"); r.Submit(ownfields.Route, in, nil) {
			return r.Redirect(ownFieldsPath, web.T(r, "The details were saved."))
		}
	} else if old != nil {
		f.Fill(*old)
		f.Set("choices", strings.Join(old.Choices, "\n"))
	}
	permanent := web.Group(
		f.Input(web.Field{Name: "key", Label: web.T(r, "Key"), Code: true, Required: true,
			Hint: web.T(r, "Its permanent name in the API and in imported files, such as floor.")}),
		f.Select(web.Field{Name: "of", Label: web.T(r, "Belongs to"),
			Options: ownOptions(r, ownfields.Customer, ownfields.Service)}),
		f.Select(web.Field{Name: "kind", Label: web.T(r, "Kind"),
			Options: ownOptions(r, ownfields.Text, ownfields.Number, ownfields.Date, ownfields.Choice)}),
		f.Checkbox(web.Field{Name: "personal", Label: web.T(r, "Personal data"),
			Hint: web.T(r, "Its values are encrypted and masked. This cannot change later.")}))
	if old != nil {
		head.Title = old.Label(r)
		permanent = web.Group(f.Hidden("key", "of", "kind", "personal", "names.en"),
			f.Checkbox(web.Field{Name: "retired", Label: web.T(r, "No longer used")}))
	}
	return r.Render(head.Title, web.Header(head), plainForm(f, ownFieldsPath,
		f.Input(web.Field{Name: "name", Label: web.T(r, "Field name"), Required: true, Autofocus: true}),
		f.Input(web.Field{Name: "names.ru", Label: web.T(r, "Name in Russian")}),
		f.Input(web.Field{Name: "names.ar", Label: web.T(r, "Name in Arabic")}), permanent,
		f.TextArea(web.Field{Name: "choices", Label: web.T(r, "Choices"), Rows: 4,
			Hint: web.T(r, "Only for a choice from a list. One on each line.")})))
}
