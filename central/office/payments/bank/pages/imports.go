package pages

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/payments/bank"
	"meridian/internal/format/bankfile"
	"meridian/internal/web"
)

func importTag(ctx context.Context, i *bank.Import) web.Cell {
	switch i.State {
	case bank.Draft:
		return web.Tag(web.Warn, web.T(ctx, "Not imported yet"))
	case bank.Running:
		return web.Tag(web.Info, web.T(ctx, "Importing"))
	}
	return web.Tag(web.OK, web.T(ctx, "Imported"))
}

func troubled(i *bank.Import) bool {
	return slices.ContainsFunc(i.File.Statements, func(s bankfile.Summary) bool { return len(s.Problems) > 0 })
}

func period(ctx context.Context, from, to string) string {
	if from == to {
		return web.Day(ctx, from)
	}
	return web.Day(ctx, from) + " – " + web.Day(ctx, to)
}

func importsPage(r *console.Request) error {
	type item = bank.Import
	return console.List[item]{
		Title: web.T(r, "Bank statements"), Path: "/v1/bank/imports", Header: top(r),
		Empty: web.T(r, "No statement has been imported. Download one from your bank and upload it here."),
		Columns: []web.Column[item]{
			{Title: web.T(r, "File"), Cell: func(i item) web.Cell { return web.Link(cmp.Or(i.Name, i.ID), web.Path(importsPath, i.ID)) }},
			{Title: web.T(r, "Period"), Cell: func(i item) web.Cell {
				var from, to string
				for _, s := range i.File.Statements {
					from, to = min(cmp.Or(from, s.From), cmp.Or(s.From, from)), max(to, s.To)
				}
				return web.Text(period(r, from, to)).WithNote(i.File.Statements[0].Account)
			}},
			{Title: web.T(r, "Uploaded"), Cell: func(i item) web.Cell { return web.TimeCell(r, i.CreatedAt).WithNote(i.CreatedBy) }},
			{Title: web.T(r, "Transactions"), Numeric: true, Cell: func(i item) web.Cell { return count(r, i.File.Transactions) }},
			{Title: web.T(r, "Unidentified"), Numeric: true, Cell: func(i item) web.Cell { return count(r, i.Waiting) }},
			{Title: web.T(r, "Status"), Cell: func(i item) web.Cell {
				if troubled(&i) {
					return importTag(r, &i).WithNote(web.T(r, "Check the statement"))
				}
				return importTag(r, &i)
			}},
		},
	}.Serve(r)
}

func count(ctx context.Context, n int) web.Cell {
	return web.Cell{Text: web.Number(ctx, n), Export: strconv.Itoa(n)}
}

func uploadPage(r *console.Request) error {
	if r.Submitted() {
		var made bank.Import
		if in, ok := uploaded(r); ok && r.Submit("/v1/bank/imports", in, &made) {
			return r.Redirect(web.Path(importsPath, made.ID), "")
		}
	}
	var saved api.List[bank.Mapping]
	if err := r.Get("/v1/bank/mappings?limit=1000", &saved); err != nil {
		return err
	}
	options := []web.Option{{Label: web.T(r, "Recognise the columns by their names")}}
	for _, m := range saved.Items {
		options = append(options, web.Option{Value: m.Name, Label: m.Name})
	}
	title := web.T(r, "Upload statement")
	branch := console.BranchField(r, web.T(r, "Only for a file of a branch's bank account that does not name the account."))
	return r.Render(title, subHeader(r, title, importsPath), uploadForm(r.Form, options, branch))
}

func subHeader(ctx context.Context, title, back string) templ.Component {
	return web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(ctx, "Bank statements"), Href: back}})
}

func uploaded(r *console.Request) (bank.Upload, bool) {
	file := r.Form.File(r.HTTP, "content")
	if file == nil {
		r.Form.Fail("content", web.T(r, "Choose a file."))
		return bank.Upload{}, false
	}
	return bank.Upload{
		Name: fmt.Sprintf("%.200s", file.Name), Content: base64.StdEncoding.EncodeToString(file.Data),
		Mapping: r.Form.Get("mapping"), Encoding: r.Form.Get(web.EncodingField), Branch: r.Form.Get("branch"),
	}, true
}

func importPage(r *console.Request) error {
	var i bank.Import
	route, here := web.Path("/v1/bank/imports", r.Param("id")), web.Path(importsPath, r.Param("id"))
	if err := r.Get(route, &i); err != nil {
		return err
	}
	title := cmp.Or(i.Name, i.ID)
	head := web.Head{Title: title, Tags: []web.Cell{importTag(r, &i)}, Details: []string{web.DateTime(r, i.CreatedAt), i.CreatedBy},
		Back: web.Action{Label: web.T(r, "Bank statements"), Href: importsPath}}
	if i.State == bank.Draft {
		var p bank.Preview
		if err := r.Get(web.URL(route+"/preview", "after", r.Query("after")), &p); err != nil {
			return err
		}
		head.Actions = []web.Action{
			{Label: web.T(r, "Import now"), Href: here + "/start", Post: true, Primary: true},
			{Label: web.T(r, "Discard"), Href: here + "/discard", Post: true},
		}
		text := web.T(r, "Nothing is booked until you press Import now.")
		if p.Examined < i.File.Transactions {
			text += " " + web.T(r, "The preview covers the first {count} transactions.", web.Number(r, p.Examined))
		}
		return r.Render(title, web.Header(head), web.Notice(web.Info, web.T(r, "This is a preview."), text), overview(&i, p.Totals), previewCard(p))
	}
	list := console.List[bank.Line]{
		Title: title, Path: route + "/transactions", Header: web.Header(head), Above: overview(&i, i.Totals),
		Personal: true, Columns: lineColumns(r, true, true),
		Filters: []web.Field{{Name: "state", Label: web.T(r, "Result")}}, Empty: web.T(r, "This file added no transactions."),
	}
	for _, s := range []bank.State{bank.Credited, bank.Tied, bank.Unidentified, bank.Reversal, bank.Returned, bank.Ignored} {
		list.Filters[0].Options = append(list.Filters[0].Options, web.Option{Value: string(s), Label: stateName(r, s)})
	}
	if i.State == bank.Running {
		return r.Render(title, running(&i, list.Header, 2*time.Second))
	}
	if web.Background(r.HTTP) { // the page that showed the progress now gets the result
		return r.Render(title, finished(list.Header, list.Above, here))
	}
	return list.Serve(r)
}

func failed(i *bank.Import) bool { return i.Job != nil && i.Job.State == jobs.Failed }

func totalTiles(ctx context.Context, totals []bank.Total) (tiles []web.Tile) {
	order := []bank.State{bank.Credited, bank.Tied, bank.Unidentified, bank.Reversal, bank.Ignored, bank.Repeated}
	for _, t := range slices.SortedStableFunc(slices.Values(totals), func(a, b bank.Total) int {
		return slices.Index(order, a.State) - slices.Index(order, b.State)
	}) {
		var sums []string
		for _, sum := range []string{t.Credits, "-" + t.Debits} {
			if sum != "0.00" && sum != "-0.00" {
				sums = append(sums, web.Money(ctx, sum, t.Currency))
			}
		}
		tiles = append(tiles, web.Tile{Label: stateName(ctx, t.State), Value: web.Number(ctx, t.Count), Note: web.Join(ctx, sums...),
			Tone: map[bank.State]web.Tone{bank.Unidentified: web.Warn}[t.State]})
	}
	return tiles
}

func statementColumns(ctx context.Context) []web.Column[bankfile.Summary] {
	type item = bankfile.Summary
	amount := func(title string, get func(item) *string) web.Column[item] {
		return web.Column[item]{Title: title, Numeric: true, Cell: func(s item) web.Cell {
			if value := get(s); value != nil {
				return web.Cell{Text: web.Decimal(ctx, *value), NoWrap: true}
			}
			return web.Cell{}
		}}
	}
	return []web.Column[item]{
		{Title: web.T(ctx, "Period"), Cell: func(s item) web.Cell {
			return web.Text(period(ctx, s.From, s.To)).WithNote(web.Join(ctx, s.Account, s.Currency))
		}},
		amount(web.T(ctx, "Opening balance"), func(s item) *string { return s.Opening }),
		amount(web.T(ctx, "Money in"), func(s item) *string { return &s.Credits }),
		amount(web.T(ctx, "Money out"), func(s item) *string { return &s.Debits }),
		amount(web.T(ctx, "Closing balance"), func(s item) *string { return s.Closing }),
		{Title: web.T(ctx, "Check"), Cell: func(s item) web.Cell {
			c := web.Tag(web.OK, web.T(ctx, "Adds up"))
			if s.Gap == nil {
				c = web.Tag(web.Warn, web.T(ctx, "Cannot be checked"))
			} else if strings.Trim(*s.Gap, "0.") != "" {
				c = web.Tag(web.Bad, web.T(ctx, "Gap of {amount}", web.Money(ctx, *s.Gap, s.Currency)))
			}
			if s.Pending > 0 {
				c.Note = web.T(ctx, "Not yet booked by the bank, and left out: {count}", web.Number(ctx, s.Pending))
			}
			return c
		}},
	}
}

// problems lists the different problems of a file's statements.
func problems(i *bank.Import) string {
	const most = 5
	var all []string
	for _, s := range i.File.Statements {
		for _, p := range s.Problems {
			if p = strings.ToUpper(p[:1]) + p[1:] + "."; len(all) < most && !slices.Contains(all, p) {
				all = append(all, p)
			}
		}
	}
	return strings.Join(all, " ")
}

func startImport(r *console.Request) error {
	route := web.Path("/v1/bank/imports", r.Param("id"))
	var i bank.Import
	if err := r.Post(route+"/start", nil, &i); err != nil {
		return err
	}
	// Most files take a moment, and the result is more use than a progress bar.
	for tries := 0; tries < 20 && i.State == bank.Running && r.Get(route, &i) == nil; tries++ {
		time.Sleep(100 * time.Millisecond)
	}
	return r.Redirect(web.Path(importsPath, r.Param("id")), "")
}

func discardImport(r *console.Request) error {
	if err := r.Post(web.Path("/v1/bank/imports", r.Param("id"), "discard"), nil, nil); err != nil {
		return err
	}
	return r.Redirect(importsPath, web.T(r, "The file was discarded."))
}
