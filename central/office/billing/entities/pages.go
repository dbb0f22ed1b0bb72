package entities

import (
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/format/taxdoc"
	"meridian/internal/web"
)

const textContext = web.Context("entities")

// Addresses of the pages. An id has no underscore, so it cannot hide one of them.
const (
	listPath    = "/console/entities"
	newPath     = listPath + "/_new"
	confirmPath = listPath + "/_confirm"
)

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Get(listPath, access.InvoicesRead, listPage)
	pages.Form(newPath, access.BillingConfigure, editPage)
	pages.Form(confirmPath, access.BillingConfigure, confirmPage)
	pages.Get(listPath+"/{id}", access.InvoicesRead, entityPage)
	pages.Form(listPath+"/{id}/edit", access.BillingConfigure, editPage)
	pages.Form(listPath+"/{id}/logo", access.BillingConfigure, logoPage)
	pages.Get(listPath+"/{id}/logo/image", access.InvoicesRead, logoImage)
	pages.Form(listPath+"/{id}/series/{kind}", access.BillingConfigure, seriesPage)
}

func (e Entity) page(parts ...string) string {
	return web.Path(listPath, append([]string{e.ID}, parts...)...)
}

func (e Entity) subpage(title string) web.Head {
	return web.Head{Title: title, Back: web.Action{Label: e.Name, Href: e.page()}}
}

func readEntity(r *console.Request) (e Entity, err error) {
	err = r.Get(web.Path("/v1/entities", r.Param("id")), &e)
	return e, err
}

// readSeries returns one entity's series, or all.
func readSeries(r *console.Request, entity string) (all []SeriesState, err error) {
	for after := ""; ; {
		var page api.List[SeriesState]
		if err := r.Get(web.URL("/v1/number-series", "entity", entity, "limit", "1000", "after", after), &page); err != nil {
			return nil, err
		}
		if all, after = append(all, page.Items...), page.Next; after == "" {
			return all, nil
		}
	}
}

func kindName(r *console.Request, kind string) string {
	return map[string]string{
		Invoice: web.T(r, "Invoices"), CreditNote: web.T(r, "Credit notes"), DebitNote: web.T(r, "Debit notes"),
		ProForma: web.T(r, "Pro-forma invoices"),
	}[kind]
}

func (s SeriesState) yearText() string {
	if s.Year == 0 {
		return ""
	}
	return strconv.Itoa(s.Year)
}

func (s SeriesState) name(r *console.Request) string {
	return web.Join(r, kindName(r, s.Kind), s.yearText())
}

func waits(s SeriesState) bool { return s.Unconfirmed }

// restoreNotice returns nil unless a series waits for confirmation.
func restoreNotice(r *console.Request, series []SeriesState) templ.Component {
	if !slices.ContainsFunc(series, waits) {
		return nil
	}
	return web.Notice(web.Bad, web.T(r, "Issuing is stopped."), web.T(r, "The centre was restored from a backup. Confirm the last number of each series."),
		web.Action{Label: web.T(r, "Confirm the numbers"), Href: confirmPath, Hide: !r.Can(access.BillingConfigure)})
}

func listPage(r *console.Request) error {
	series, err := readSeries(r, "")
	if err != nil {
		return err
	}
	return console.List[Entity]{Title: web.T(r, "Legal entities"), Path: "/v1/entities", Above: web.Group(restoreNotice(r, series)),
		Actions: []web.Action{{Label: web.T(r, "New legal entity"), Href: newPath, Primary: true, Hide: !r.Can(access.BillingConfigure)}},
		Columns: []web.Column[Entity]{
			{Title: web.T(r, "Name"), Cell: func(e Entity) web.Cell { return web.Link(e.Name, e.page()).WithNote(e.TradingName) }},
			{Title: web.T(r, "Tax number"), Cell: func(e Entity) web.Cell { return web.ID(e.TaxID) }},
			{Title: web.T(r, "Regions"), Cell: func(e Entity) web.Cell { return web.Text(e.regionNames(r)) }},
			{Title: web.T(r, "Next invoice"), Cell: func(e Entity) web.Cell {
				if i := slices.IndexFunc(series, func(s SeriesState) bool { return s.Entity == e.ID && s.Kind == Invoice && s.Current }); i >= 0 {
					return web.ID(series[i].Next)
				}
				return web.Cell{}
			}},
		}}.Serve(r)
}

func (e Entity) regionNames(r *console.Request) string {
	if e.ID == DefaultID {
		return web.Join(r, append(slices.Clone(e.Regions), web.T(r, "Those without another legal entity"))...)
	}
	return web.Join(r, e.Regions...)
}

func entityPage(r *console.Request) error {
	e, err := readEntity(r)
	if err != nil {
		return err
	}
	series, err := readSeries(r, e.ID)
	if err != nil {
		return err
	}
	order := []string{Invoice, CreditNote, DebitNote, ProForma}
	slices.SortStableFunc(series, func(a, b SeriesState) int { return slices.Index(order, a.Kind) - slices.Index(order, b.Kind) })
	locked := !r.Can(access.BillingConfigure)
	edit := web.Action{Label: web.T(r, "Edit"), Href: e.page("edit"), Primary: true, Hide: locked}
	var incomplete templ.Component
	if e.Address.Country == "" || e.TaxID == "" && e.RegistrationID == "" {
		incomplete = web.Notice(web.Warn, "",
			web.T(r, "Invoices need the seller's name, country and tax number. Enter them before the first billing run."), edit)
	}
	if missing := new(e.Party()).MissingAsSeller(); len(missing) > 0 {
		var texts []string
		for _, field := range missing {
			message, _ := taxdoc.Explain(field)
			texts = append(texts, web.Sentence(web.T(r, message)))
		}
		incomplete = web.Notice(web.Warn, web.T(r, "The tax documents lack details."), strings.Join(texts, " "), edit)
	}
	head := web.Head{Title: e.Name, Details: []string{e.TradingName}, Back: web.Action{Label: web.T(r, "Legal entities"), Href: listPath},
		Actions: []web.Action{edit, {Label: web.T(r, "Logo"), Href: e.page("logo"), Hide: locked}}}
	return r.Render(e.Name, web.Header(head), restoreNotice(r, series), incomplete, entityView(e, e.facts(r), seriesColumnsOf(r, e), series))
}

func (e Entity) facts(r *console.Request) []web.Fact {
	a := e.Address
	facts := []web.Fact{{Label: web.T(r, "Regions"), Value: web.Text(e.regionNames(r))},
		{Label: web.T(r, "Address"), Value: web.Text(web.Join(r, a.Street, a.District, a.Postcode, a.City, a.Province, a.Country))}}
	d := e.Details()
	for _, group := range d.fields(r) {
		for _, f := range group.fields {
			if *f.value != "" && f.Name != "name" && f.Name != "trading_name" && !strings.HasPrefix(f.Name, "address.") {
				facts = append(facts, web.Fact{Label: f.Label, Value: web.Cell{Text: *f.value, Code: f.Code}})
			}
		}
	}
	return append(facts, web.Fact{Label: web.T(r, "Footer"), Value: web.Text(e.Footer), Hide: e.Footer == ""})
}

func seriesColumnsOf(r *console.Request, e Entity) []web.Column[SeriesState] {
	return []web.Column[SeriesState]{
		{Title: web.T(r, "Documents"), Cell: func(s SeriesState) web.Cell { return web.Text(s.name(r)) }},
		{Title: web.T(r, "Next number"), Cell: func(s SeriesState) web.Cell {
			switch {
			case !s.Active:
				return web.Tag(web.Neutral, web.T(r, "Replaced")).WithNote(s.Prefix)
			case s.Unconfirmed:
				return web.Tag(web.Bad, web.T(r, "Not confirmed"))
			}
			return web.ID(s.Next)
		}},
		{Title: web.T(r, "Issued"), Numeric: true, Cell: func(s SeriesState) web.Cell {
			c := web.Text(web.Number(r, s.Issued()))
			for _, g := range s.Gaps {
				c.Note = web.Join(r, c.Note, web.T(r, "{first} to {last} lost in a restore", g.From, g.To))
			}
			return c
		}},
		{Hide: !r.Can(access.BillingConfigure), Cell: func(s SeriesState) web.Cell {
			if !s.Current || s.Unconfirmed {
				return web.Custom(web.Group())
			}
			return web.Link(web.T(r, "Change"), e.page("series", s.Kind))
		}},
	}
}

func logoPage(r *console.Request) error {
	e, err := readEntity(r)
	if err != nil {
		return err
	}
	if r.Submitted() {
		var in logoRequest
		if !r.Form.Checked("remove") {
			if in.Image, err = uploaded(r); err != nil {
				return err
			}
		}
		if r.Submit(web.Path("/v1/entities", e.ID, "logo"), in, nil) {
			return r.Redirect(e.page(), web.T(r, "The changes were saved."))
		}
	}
	return r.Render(web.T(r, "Logo"), web.Header(e.subpage(web.T(r, "Logo"))), logoForm(e, r.Form))
}

// uploaded reads one byte more than a logo may have, so that the route refuses a larger file.
func uploaded(r *console.Request) (data []byte, err error) {
	file, _, err := r.HTTP.FormFile("image")
	switch {
	case err == nil:
		data, err = io.ReadAll(io.LimitReader(file, maxLogoBytes+1))
		err = errors.Join(err, file.Close())
	case errors.Is(err, http.ErrMissingFile) || errors.Is(err, http.ErrNotMultipart):
		err = nil
	}
	if len(data) == 0 {
		r.Form.Fail("image", web.T(r, "Choose a file."))
	}
	return data, err
}

func logoImage(r *console.Request) error {
	var logo EntityLogo
	if err := r.Get(web.Path("/v1/entities", r.Param("id"), "logo"), &logo); err != nil {
		return err
	}
	r.W.Header().Set("Content-Security-Policy", "default-src 'none'; sandbox")
	return r.Download("logo."+strings.TrimPrefix(logo.ContentType, "image/"), logo.ContentType, logo.Image)
}

// wholeNumber reads a field of the form. An error appears beside the field.
func wholeNumber(r *console.Request, name string) int64 {
	n, err := strconv.ParseInt(r.Form.Decimal(name), 10, 64)
	if err != nil {
		r.Form.Fail(name, web.T(r, "Enter a whole number."))
	}
	return n
}

func seriesPage(r *console.Request) error {
	e, err := readEntity(r)
	if err != nil {
		return err
	}
	all, err := readSeries(r, e.ID)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(s SeriesState) bool { return s.Current && s.Kind == r.Param("kind") })
	if i < 0 {
		return fault.New(fault.NotFound, "", "", web.T(r, "There is no page at this address."), "")
	}
	s := all[i]
	if r.Submitted() {
		in := seriesRequest{Entity: e.ID, Kind: s.Kind, Prefix: r.Form.Get("prefix"), Digits: int(wholeNumber(r, "digits")), First: wholeNumber(r, "first")}
		in.Yearly = r.Form.Checked("yearly")
		if r.Submit("/v1/number-series", in, &s) {
			return r.Redirect(e.page(), web.T(r, "The next number is {number}.", s.Next))
		}
	} else {
		r.Form.Set("prefix", s.Prefix)
		r.Form.Set("digits", strconv.Itoa(s.Digits))
		r.Form.Set("first", strconv.FormatInt(s.Last+1, 10))
		if s.Year != 0 {
			r.Form.Set("yearly", "on")
		}
	}
	title := kindName(r, s.Kind)
	return r.Render(title, web.Header(e.subpage(title)), seriesForm(e, s, r.Form))
}

// confirmPage takes all waiting series in one form. Their fields start empty, so that nobody confirms them unread.
func confirmPage(r *console.Request) error {
	all, err := readSeries(r, "")
	if err != nil {
		return err
	}
	var names api.List[Entity]
	if err := r.Get("/v1/entities?limit=1000", &names); err != nil {
		return err
	}
	var fields []web.Field
	for _, s := range all {
		name := "last-" + s.Entity + "-" + s.Kind + s.yearText()
		if !s.Unconfirmed || r.Form.Get(name) != "" && confirmed(r, s, name) {
			continue
		}
		fields = append(fields, web.Field{Name: name, Label: web.Join(r, entityName(names.Items, s.Entity), s.name(r)), Type: "numeric",
			Hint: web.T(r, "The database ends at {number}, so {next} would be next.", s.Last, s.Next)})
	}
	switch {
	case len(fields) == 0:
		return r.Redirect(listPath, web.T(r, "All series are confirmed."))
	case r.Submitted():
		r.Form.Key = web.NewForm().Key // the next submission is about other series
	}
	title := web.T(r, "Confirm the numbers")
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Legal entities"), Href: listPath}}), confirmForm(fields, r.Form))
}

func entityName(d Directory, id string) string {
	e, _ := d.Find(id)
	return e.Name
}

// confirmed sends the number in one field, and reports success.
func confirmed(r *console.Request, s SeriesState, field string) bool {
	last, err := strconv.ParseInt(r.Form.Decimal(field), 10, 64)
	if err != nil {
		r.Form.Fail(field, web.T(r, "Enter a whole number."))
		return false
	}
	in := ConfirmRequest{Entity: s.Entity, Kind: s.Kind, Last: last, Year: s.Year}
	if err = r.Post("/v1/number-series/confirm", in, nil); err != nil {
		r.Form.Fail(field, r.Explain(err))
	}
	return err == nil
}
