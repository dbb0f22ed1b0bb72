package setup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"regexp"

	"meridian/central/api"
	"meridian/central/base/datakey"
	"meridian/central/base/fault"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/accounts/imports/importer"
	"meridian/central/office/customers/records/ownfields"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/tz"
	"meridian/central/office/network/live"
	"meridian/internal/format/tabular"
	"meridian/internal/web"
)

const (
	// maxFile lets a sealed file fit into the form that confirms it.
	maxFile = 2_000_000
	// sealPurpose seals a checked file, which has passwords, for its way through the browser.
	sealPurpose = "subscriber-import"
	// maxShown is how many errors the page lists.
	maxShown = 200
)

// importView is what the import page shows.
type importView struct {
	form     *web.Form
	regions  []web.Option
	summary  *importer.Summary // of the check; nil before it
	warnings []*tabular.Error
	confirm  *web.Form // carries the checked file; nil if no row can be imported
}

// sealer seals a file for one user.
type sealer struct {
	key  *datakey.Key
	user string
}

func (s sealer) Seal(plain []byte) ([]byte, error) { return s.key.Seal(sealPurpose, s.user, plain) }

func (s sealer) Open(sealed []byte) ([]byte, error) { return s.key.Open(sealPurpose, s.user, sealed) }

// asUser gives the importer the API, with the permissions of the page's user.
type asUser struct{ r *console.Request }

var errProposed = errors.New("the rows wait for approval")

func (u asUser) send(route string, rows []imports.Row) (out imports.Result, err error) {
	if err = u.r.Post(route, map[string]any{"rows": rows}, &out); err == nil && u.r.Proposed {
		err = errProposed
	}
	return out, err
}

// ImportSubscribers takes its idempotency key from the form.
func (u asUser) ImportSubscribers(_ context.Context, _ string, rows []imports.Row) (imports.Result, error) {
	return u.send("/v1/imports/subscribers", rows)
}

func (u asUser) CheckSubscribers(_ context.Context, rows []imports.Row) (imports.Result, error) {
	return u.send("/v1/imports/subscribers/check", rows)
}

func (s *service) importPage(r *console.Request) error {
	if r.Query("sample") != "" {
		return sampleFile(r)
	}
	var regions api.List[live.RegionState]
	if err := r.Get("/v1/network/regions", &regions); err != nil {
		return err
	}
	f, v := r.Form, &importView{form: r.Form}
	f.Sealer = sealer{s.env.DataKey, r.User.ID}
	for _, region := range regions.Items {
		if region.State != live.Closed {
			v.regions = append(v.regions, web.Options(region.Name)...)
		}
	}
	if len(v.regions) == 1 {
		f.Set("region", v.regions[0].Value)
	}
	switch {
	case r.Submitted() && f.Confirmed():
		done, err := s.importChecked(r, v)
		if errors.Is(err, errProposed) {
			return r.Redirect(importPath, "")
		}
		if err == nil {
			return r.Redirect("/console/customers", web.T(r, "Imported: {imported}. Already there: {unchanged}. Refused: {refused}.",
				web.Number(r, done.Imported), web.Number(r, done.Unchanged), web.Number(r, done.Refused)))
		}
		failFile(r, err)
		f.Fail("", web.T(r, "The import is incomplete. Upload the file again: rows that are already there are skipped."))
	case r.Submitted():
		failFile(r, s.checkUpload(r, v))
	}
	title := web.T(r, "Import subscribers")
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Customers"), Href: "/console/customers"}}), importContent(v))
}

// failFile shows an error, if there is one.
func failFile(r *console.Request, err error) {
	err = cmp.Or(console.EncodingFault(err), err)
	if problem, ok := errors.AsType[*tabular.Error](err); ok {
		r.Form.Fail("file", web.Sentence(problem.Error()))
	} else {
		r.Check(err)
	}
}

// checkUpload makes the dry run, and prepares the form that confirms it.
func (s *service) checkUpload(r *console.Request, v *importView) error {
	file := r.Form.File(r.HTTP, "file")
	if file == nil {
		return fault.Bad("file", "", web.T(r, "Choose a file."), "")
	}
	data := file.Data
	if len(data) > maxFile {
		return fault.Bad("file", "", web.T(r, "The file is larger than {size}. Split it, or use {command}.", web.Bytes(r, maxFile), "meridian ctl import"), "")
	}
	summary, err := s.run(r, v, data, true)
	if err != nil {
		return err
	}
	if summary.Rows == 0 {
		return fault.Bad("file", "", web.T(r, "The file has no rows below its header."), "")
	}
	if v.summary = summary; summary.Imported == 0 {
		return nil
	}
	sealed, err := r.Form.Sealer.Seal(data)
	if err != nil {
		return err
	}
	v.confirm = web.NewForm("sealed", base64.RawURLEncoding.EncodeToString(sealed))
	v.confirm.Set("region", r.Form.Get("region"))
	v.confirm.Set(web.EncodingField, r.Form.Get(web.EncodingField))
	for _, field := range readingFields(r) {
		v.confirm.Set(field.Name, r.Form.Get(field.Name))
	}
	return nil
}

func (s *service) importChecked(r *console.Request, v *importView) (*importer.Summary, error) {
	sealed, _ := base64.RawURLEncoding.DecodeString(r.Form.Get("sealed")) // a damaged one does not open
	data, err := r.Form.Sealer.Open(sealed)
	if err != nil {
		return nil, fault.Bad("file", "", web.T(r, "Choose a file."), "")
	}
	return s.run(r, v, data, false)
}

// run reads one file at a time, because a workbook unpacks to many times its size.
func (s *service) run(r *console.Request, v *importView, data []byte, dry bool) (*importer.Summary, error) {
	select {
	case s.importing <- struct{}{}:
		defer func() { <-s.importing }()
	case <-r.Done():
		return nil, r.Err()
	}
	f := r.Form
	options := tabular.Options{
		Encoding: f.Get("encoding"), Separator: f.Get("separator"), Decimal: f.Get("decimal"),
		DateOrder: f.Get("date_order"), Sheet: f.Get("sheet"),
	}
	if err := options.Validate(); err != nil {
		return nil, fault.Bad("", "", err.Error(), "")
	}
	table, err := tabular.Open(r, "", bytes.NewReader(data), importer.Schema(), options)
	if err != nil {
		return nil, err
	}
	defer func() { _ = table.Close() }()
	if f.Get("region") == "" && !table.Has("region") {
		return nil, fault.Bad("region", "", web.T(r, "Choose a region, or add the column region to the file."), "")
	}
	if table.HasOwnFields() {
		var own api.List[tabular.OwnField]
		if err := r.Get(ownfields.Route, &own); err != nil {
			return nil, err
		}
		if err := table.SetOwnFields(own.Items); err != nil {
			return nil, err
		}
	}
	summary, err := importer.Run(r, importer.Config{
		Centre: asUser{r}, DryRun: dry, Region: f.Get("region"), Currency: string(s.env.Installation.Currency), Zone: tz.Of(s.env.Installation),
		Passwords: f.Get("passwords"), Refused: func(*tabular.Error) {}, Progress: func(*importer.Summary) {},
	}, table)
	v.warnings = table.Warnings()
	return summary, err
}

// sampleFile returns a file with the usual columns, and a plan that is on sale.
func sampleFile(r *console.Request) error {
	plan := "home"
	var plans api.List[struct{ ID string }]
	if r.Get("/v1/catalog/offerings?state=on_sale&limit=1", &plans) == nil && len(plans.Items) > 0 && plainID.MatchString(plans.Items[0].ID) {
		plan = plans.Items[0].ID
	}
	const header = "name,login,password,offering,balance,paid_until,phone,email\r\n"
	row := "Anna Weber,anna," + rand.Text()[:12] + "," + plan + ",50,2020-01-31,,\r\n" // her first fee is due at once
	return r.Download("subscribers.csv", "text/csv; charset=utf-8", []byte(header+row))
}

// plainID matches the ids that a spreadsheet takes as text without quotes.
var plainID = regexp.MustCompile(`^\w[\w.-]*$`)

// readingFields settle what a file leaves open. Each hint is the flag by which the importer's errors name the field.
func readingFields(ctx context.Context) []web.Field {
	detect := web.Option{Label: web.T(ctx, "Detect")}
	field := func(name, label, flag string, options ...web.Option) web.Field {
		return web.Field{Name: name, Label: label, Hint: web.LTR(ctx, flag), Options: options}
	}
	return []web.Field{
		field("passwords", web.T(ctx, "Spaces around a password"), "--passwords", web.Option{Label: web.T(ctx, "Refuse the row")},
			web.Option{Value: importer.PasswordsTrimmed, Label: web.T(ctx, "Remove the spaces")},
			web.Option{Value: importer.PasswordsExact, Label: web.T(ctx, "Keep them as they are")}),
		field("decimal", web.T(ctx, "Decimal mark"), "--decimal", detect,
			web.Option{Value: tabular.Point, Label: "1234.50"}, web.Option{Value: tabular.Comma, Label: "1234,50"}),
		field("date_order", web.T(ctx, "Dates"), "--date-order", detect, web.Option{Value: tabular.DayFirst, Label: "31/01/2027"},
			web.Option{Value: tabular.MonthFirst, Label: "01/31/2027"}, web.Option{Value: tabular.YearFirst, Label: "2027/01/31"}),
		field("separator", web.T(ctx, "Separator"), "--separator"),
		field("sheet", web.T(ctx, "Worksheet"), "--sheet"),
	}
}

func (v *importView) tiles(ctx context.Context) []web.Tile {
	s := v.summary
	refused := web.Tile{Label: web.T(ctx, "Refused"), Value: web.Number(ctx, s.Refused)}
	if s.Refused > 0 {
		refused.Tone = web.Bad
	}
	tiles := []web.Tile{
		{Label: web.T(ctx, "Can be imported"), Value: web.Number(ctx, s.Imported)},
		{Label: web.T(ctx, "Already there"), Value: web.Number(ctx, s.Unchanged)}, refused,
	}
	for _, t := range s.Totals {
		tiles = append(tiles, web.Tile{Label: web.T(ctx, "Opening credit"), Value: web.Money(ctx, t.Credit, string(t.Currency))},
			web.Tile{Label: web.T(ctx, "Opening debt"), Value: web.Money(ctx, t.Debt, string(t.Currency))})
	}
	return tiles
}

func errorColumns(ctx context.Context) []web.Column[importer.RowError] {
	return []web.Column[importer.RowError]{
		{Title: web.T(ctx, "Line"), Cell: func(e importer.RowError) web.Cell { return web.Text(web.Number(ctx, e.Line)) }},
		{Title: web.T(ctx, "Column"), Cell: func(e importer.RowError) web.Cell { return web.ID(e.Field) }},
		{Title: web.T(ctx, "Problem"), Cell: func(e importer.RowError) web.Cell {
			return web.Text(e.Message).WithNote(web.Sentence(e.Remedy))
		}},
	}
}
