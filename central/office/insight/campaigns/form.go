package campaigns

import (
	"cmp"
	"context"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/insight/churn"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func fillForm(ctx context.Context, f *web.Form, d *CampaignDraft) {
	f.Fill(d)
	f.Fill(d.Audience) // the form names its fields without a prefix
	zone := web.LocaleOf(ctx).Zone
	if from := d.Audience.From; !from.IsZero() {
		f.Set("from", from.In(zone).Format(time.DateOnly))
	}
	if to := d.Audience.To; !to.IsZero() { // the form's last day is included
		f.Set("to", to.Add(-time.Second).In(zone).Format(time.DateOnly))
	}
}

func readForm(ctx context.Context, f *web.Form) CampaignDraft {
	d := web.Bind(ctx, f, CampaignDraft{})
	d.Audience = web.Bind(ctx, f, records.Audience{MinBalance: f.Decimal("min_balance"), MaxBalance: f.Decimal("max_balance")})
	if !d.Audience.To.IsZero() {
		d.Audience.To = d.Audience.To.AddDate(0, 0, 1)
	}
	return d
}

// draftPage edits a draft, or makes a new one, which starts as the campaign of the parameter copy.
func draftPage(r *console.Request) error {
	target, back, title := route, listPath, web.T(r, "New campaign")
	if id := r.Param("id"); id != "" {
		target, back, title = web.Path(route, id), web.Path(listPath, id), web.T(r, "Edit campaign")
	}
	c := Campaign{CampaignDraft: CampaignDraft{Channel: "email", PerMinute: defaultPerMinute}}
	if id := cmp.Or(r.Param("id"), r.Query("copy")); id != "" {
		if err := r.Get(web.Path(route, id), &c); err != nil {
			return err
		}
	}
	sources := sourceOptions(r, &c)
	if r.Submitted() {
		draft := readForm(r, r.Form)
		readSource(r, &c, &draft)
		if r.Form.Require(r, "name", "channel", "text") && r.Submit(target, draft, &c) {
			return r.Redirect(web.Path(listPath, c.ID), web.T(r, "The draft was saved. Nothing is sent until you start it."))
		}
	} else {
		r.Form.Set("source", sources[0].Value)
		if risk := r.Query("risk"); risk != "" {
			c.Audience.Risk, c.ControlPercent = risk, suggestedControl
		}
		fillForm(r, r.Form, &c.CampaignDraft)
	}
	fields, err := audienceFields(r, r.Form.Get("offering"), r.Form.Get("status"))
	if err != nil {
		return err
	}
	head := web.Head{Title: title, Back: web.Action{Label: web.T(r, "Campaigns"), Href: listPath}}
	return r.Render(title, web.Header(head), draftForm(r.Form, sources, fields, back))
}

// The choices of the field source, which says to whom the filters apply.
const sameFile, everybody, newFile = "same", "all", "file"

// sourceOptions begins with the campaign's present choice.
func sourceOptions(ctx context.Context, c *Campaign) (out []web.Option) {
	if c.FromFile != nil {
		out = append(out, web.Option{Value: sameFile, Label: web.T(ctx, "The file that was uploaded before")})
	}
	return append(out, web.Option{Value: everybody, Label: web.T(ctx, "All customers")},
		web.Option{Value: newFile, Label: web.T(ctx, "A new file")})
}

// readSource sets the file of a draft that replaces or copies a campaign.
func readSource(r *console.Request, before *Campaign, d *CampaignDraft) {
	if form := r.HTTP.MultipartForm; form != nil && len(form.File["file"]) > 0 {
		r.Form.Set("source", newFile) // also in a form that returns with an error
	}
	switch source := r.Form.Get("source"); {
	case source == newFile:
		d.File = new("")
		*d.File, d.Encoding = idfile.Uploaded(r)
	case source == everybody:
		d.NoFile = true
	case source == sameFile || before.FromFile != nil:
		d.FileOf = before.ID
	}
}

func options(ctx context.Context, values ...string) (out []web.Option) {
	for _, v := range values {
		out = append(out, web.Option{Value: v, Label: label(ctx, v)})
	}
	return out
}

// audienceFields are the filters. Those with options start with one that selects everybody.
func audienceFields(r *console.Request, plan, status string) ([]web.Field, error) {
	type named struct {
		Retired bool   `json:"retired"`
		ID      string `json:"id"`
		Name    string `json:"name"`
	}
	var known struct {
		Regions []named `json:"regions"`
	}
	if err := r.Get("/v1/regions", &known); err != nil {
		return nil, err
	}
	var catalog api.List[named]
	if r.Can(access.CatalogRead) {
		if err := r.Get("/v1/catalog/offerings?limit=1000", &catalog); err != nil {
			return nil, err
		}
	}
	choice := func(list []web.Option) []web.Option {
		if len(list) == 0 {
			return nil
		}
		return append([]web.Option{{Label: web.T(r, "Any")}}, list...)
	}
	var regions, plans, languages []web.Option
	for _, x := range known.Regions {
		regions = append(regions, web.Option{Value: x.Name, Label: x.Name})
	}
	for _, x := range catalog.Items {
		if !x.Retired || x.ID == plan {
			plans = append(plans, web.Option{Value: x.ID, Label: cmp.Or(x.Name, x.ID)})
		}
	}
	for _, x := range web.Languages() {
		languages = append(languages, web.Option{Value: x.Code, Label: x.Name})
	}
	branch := console.BranchFilter(r, web.T(r, "Acquired branch"))
	branch.Label, branch.Options = web.T(r, "Acquired branch"), choice(branch.Options)
	states := options(r, "active", "unpaid", "suspended", "paused", "barred", "terminated")
	fields := []web.Field{
		{Name: "region", Label: web.T(r, "Region"), Options: choice(regions)},
		{Name: "offering", Label: web.T(r, "Plan"), Options: choice(plans)},
		{Name: "state", Label: web.T(r, "Status"), Options: choice(states)},
		branch,
		{Name: "balance", Label: web.T(r, "Balance"), Options: choice(options(r, "negative", "zero", "positive"))},
		{Name: "min_balance", Label: web.T(r, "Lowest balance"), Type: "decimal"},
		{Name: "max_balance", Label: web.T(r, "Highest balance"), Type: "decimal"},
		{Name: "kind", Label: web.T(r, "Customer type"), Options: choice(options(r, "individual", "company"))},
		{Name: "language", Label: web.T(r, "Language"), Options: choice(languages)},
		{Name: "risk", Label: web.T(r, "Churn risk"), Options: choice(churn.GroupOptions(r))},
		{Name: "segment", Label: web.T(r, "Segment")},
		{Name: "tag", Label: web.T(r, "Tag")},
		{Name: "from", Label: web.T(r, "Created from"), Type: "date"},
		{Name: "to", Label: web.T(r, "Created until"), Type: "date"},
	}
	if status != "" { // of an older draft, or one from the API
		fields = append(fields,
			web.Field{Name: "status", Label: web.T(r, "Status, ignoring pauses"), Options: choice(options(r, status))})
	}
	return fields, nil
}

func (f *fileResult) facts(ctx context.Context) []web.Fact {
	if f == nil {
		return nil
	}
	found := web.Fact{Label: web.T(ctx, "Customers in the file"), Value: web.Text(web.Number(ctx, f.Customers))}
	facts := append(f.Facts(ctx), found)
	for _, s := range f.Skipped {
		lines := db.Column(s.Lines, func(line int64) string { return strconv.FormatInt(line, 10) })
		if s.Count > len(lines) {
			lines = append(lines, "…")
		}
		note := web.T(ctx, "Row numbers: {numbers}", strings.Join(lines, ", "))
		facts = append(facts, web.Fact{Label: web.T(ctx, "Skipped rows: {count}", web.Number(ctx, s.Count)),
			Value: web.Text(web.Sentence(web.T(ctx, s.Reason))).WithNote(note)})
	}
	return facts
}

// audienceFacts lists the filters that are set, and what the file has selected.
func audienceFacts(ctx context.Context, c *Campaign, fields []web.Field) (facts []web.Fact) {
	f := web.NewForm()
	fillForm(ctx, f, &c.CampaignDraft)
	for i := range fields {
		value := f.Get(fields[i].Name)
		if value == "" {
			continue
		}
		for _, o := range fields[i].Options {
			if o.Value == f.Get(fields[i].Name) {
				value = o.Label
			}
		}
		facts = append(facts, web.Fact{Label: fields[i].Label, Value: web.Text(value)})
	}
	return append(facts, c.FromFile.facts(ctx)...)
}
