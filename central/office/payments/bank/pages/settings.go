package pages

import (
	"context"

	"meridian/central/api"
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/bank"
	"meridian/internal/format/tabular"
	"meridian/internal/web"
)

// payersPage lists the agents, or the known payers of the parameter account.
func payersPage(r *console.Request) error {
	f, account := r.Form, r.Query("account")
	if r.Submitted() && f.Require(r, "name", "bank_account") &&
		r.Submit("/v1/bank/agents", web.Bind(r, f, bank.NewAgent{}), nil) {
		return r.Redirect(agentsPath, web.T(r, "The agent was added. Its transfers in later imports are not credited."))
	}
	list := console.List[bank.Payer]{
		Title: web.T(r, "Payment agents"), Path: web.URL("/v1/bank/payers", "account", account), Header: top(r), Above: agentForm(f), NoExport: true,
		Columns: []web.Column[bank.Payer]{
			{Title: web.T(r, "Name"), Cell: func(p bank.Payer) web.Cell { return web.Text(p.Name) }},
			{Title: web.T(r, "Bank account"), Cell: func(p bank.Payer) web.Cell { return web.ID(p.BankAccount) }},
			{Cell: func(p bank.Payer) web.Cell {
				return web.Custom(web.TextButton(web.Action{
					Label: web.T(r, "Remove"), Post: true,
					Href: web.URL(web.Path("/console/bank/payers", p.ID, "forget"), "account", account),
				}))
			}},
		},
	}
	if account != "" {
		list.Title = web.T(r, "Known payers")
		list.Header, list.Above = subHeader(r, list.Title, importsPath),
			web.Notice(web.Info, "", web.T(r, "A transfer from one of these is credited to this account, unless its purpose names somebody else."))
	}
	return list.Serve(r)
}

func forgetPayer(r *console.Request) error {
	if err := r.Post(web.Path("/v1/bank/payers", r.Param("id"), "forget"), map[string]string{"account": r.Query("account")}, nil); err != nil {
		return err
	}
	return r.Redirect(web.URL(agentsPath, "account", r.Query("account")), web.T(r, "The payer was removed."))
}

func mappingsPage(r *console.Request) error {
	return console.List[bank.Mapping]{
		Title: web.T(r, "Column mappings"), Path: "/v1/bank/mappings",
		Header: top(r, web.Action{Label: web.T(r, "New mapping"), Href: mappingPath}), NoExport: true,
		Empty: web.T(r, "A mapping is needed only for a CSV or XLSX file whose columns are not recognised."),
		Columns: []web.Column[bank.Mapping]{
			{Title: web.T(r, "Name"), Cell: func(m bank.Mapping) web.Cell { return web.Link(m.Name, web.URL(mappingPath, "name", m.Name)) }},
			{Title: web.T(r, "Columns"), Cell: func(m bank.Mapping) web.Cell {
				var headers []string
				for _, c := range m.Table.Columns.List() {
					headers = append(headers, *c.Header)
				}
				return web.Text(web.Join(r, headers...))
			}},
			{Cell: func(m bank.Mapping) web.Cell {
				return web.Custom(web.TextButton(web.Action{Label: web.T(r, "Remove"), Post: true, Href: web.URL(mappingPath+"/delete", "name", m.Name)}))
			}},
		},
	}.Serve(r)
}

// mappingValues gives the mapping's values by the names of the form's fields.
func mappingValues(m *bank.Mapping) map[string]*string {
	t := &m.Table
	values := map[string]*string{
		"name": &m.Name, "date_order": &t.DateOrder, "decimal": &t.Decimal, "encoding": &t.Encoding,
		"separator": &t.Separator, "sheet": &t.Sheet,
	}
	for _, c := range t.Columns.List() {
		values["table.columns."+c.Role] = c.Header
	}
	return values
}

func mappingPage(r *console.Request) error {
	var m bank.Mapping
	if r.Submitted() {
		for name, value := range mappingValues(&m) {
			*value = r.Form.Get(name)
		}
		if r.Submit("/v1/bank/mappings", m, nil) {
			return r.Redirect(mappingsPath, web.T(r, "The mapping was saved. Choose it when you upload a file."))
		}
	} else {
		var saved api.List[bank.Mapping]
		if err := r.Get("/v1/bank/mappings?limit=1000", &saved); err != nil {
			return err
		}
		for _, item := range saved.Items {
			if item.Name == r.Query("name") {
				m = item
			}
		}
		for name, value := range mappingValues(&m) {
			r.Form.Set(name, *value)
		}
	}
	title := web.T(r, "Column mapping")
	return r.Render(title, subHeader(r, title, mappingsPath), mappingForm(r.Form))
}

func columnFields(ctx context.Context) []web.Field {
	field := func(role, label, hint string) web.Field {
		return web.Field{Name: "table.columns." + role, Label: label, Hint: hint}
	}
	return []web.Field{
		field("date", web.T(ctx, "Date"), ""),
		field("amount", web.T(ctx, "Amount"), web.T(ctx, "Negative for money out, unless there is a direction.")),
		field("direction", web.T(ctx, "Direction"), web.T(ctx, "Says credit or debit.")),
		field("credit", web.T(ctx, "Money in"), web.T(ctx, "If there is no single amount.")),
		field("debit", web.T(ctx, "Money out"), web.T(ctx, "If there is no single amount.")),
		field("currency", web.T(ctx, "Currency"), ""),
		field("name", web.T(ctx, "Payer or payee"), ""),
		field("account", web.T(ctx, "Payer's bank account"), ""),
		field("text", web.T(ctx, "Purpose"), ""),
		field("reference", web.T(ctx, "Reference"), ""),
		field("balance", web.T(ctx, "Balance afterwards"), ""),
		field("status", web.T(ctx, "Status"), ""),
	}
}

func formatFields(ctx context.Context) []web.Field {
	detect := []web.Option{{Label: web.T(ctx, "Detect")}}
	return []web.Field{
		{Name: "date_order", Label: web.T(ctx, "Dates"), Options: append(detect[:1:1],
			web.Option{Value: tabular.DayFirst, Label: "31/12/2027"},
			web.Option{Value: tabular.MonthFirst, Label: "12/31/2027"}, web.Option{Value: tabular.YearFirst, Label: "27/12/31"})},
		{Name: "decimal", Label: web.T(ctx, "Amounts"),
			Options: append(detect[:1:1], web.Option{Value: tabular.Point, Label: "1,234.50"},
				web.Option{Value: tabular.Comma, Label: "1.234,50"})},
		{Name: "encoding", Label: web.T(ctx, "Encoding"), Placeholder: "windows-1251", Code: true},
		{Name: "separator", Label: web.T(ctx, "Separator"), Placeholder: ";", Code: true},
		{Name: "sheet", Label: web.T(ctx, "Worksheet")},
	}
}

func deleteMapping(r *console.Request) error {
	if err := r.Post("/v1/bank/mappings/delete", map[string]string{"name": r.Query("name")}, nil); err != nil {
		return err
	}
	return r.Redirect(mappingsPath, web.T(r, "The mapping was removed."))
}
