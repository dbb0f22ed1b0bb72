package offerings

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"meridian/central/office/console"
	"meridian/internal/sheet"
	"meridian/internal/tariff"
	"meridian/internal/web"
)

// editorView is what the form and the YAML editor show.
type editorView struct {
	id       string // of the draft; empty until it is saved
	state    DraftState
	content  Content
	form     *web.Form
	errors   []Problem // of the YAML
	onlyYAML bool      // the form cannot show this offering
	unsaved  bool      // saving was refused
	advanced bool      // one of the advanced settings has an error
	fresh    bool      // nothing is typed or copied yet, so the examples are offered
	example  string
}

const advancedFieldNames = "zone tax offline_credit overrun sessions interim pool quota ttl fee_name setup_name usage_name allowance_name"

// editorPage saves the draft on every submission, so that no input is lost, and shows its errors when it is opened.
func editorPage(r *console.Request) error {
	v := &editorView{id: r.Param("id"), form: r.Form}
	var err error
	switch {
	case r.Submitted():
		if next, err := v.save(r); r.Check(err) {
			return next()
		}
		v.unsaved = true
	case v.id == "":
		err = v.start(r)
	default:
		err = v.open(r)
	}
	if err != nil {
		return err
	}
	if v.state == Waiting {
		return r.Redirect(web.Path(draftsPage, v.id, "review"), "")
	}
	return r.Render(v.title(r), editorContent(v))
}

func (v *editorView) title(ctx context.Context) string {
	if v.content.NewVersion {
		return web.T(ctx, "New version of {offering}", v.content.BasedOn)
	}
	return web.T(ctx, "New plan")
}

// start shows an empty draft, an example, a copy or a new version.
func (v *editorView) start(r *console.Request) error {
	v.fresh, v.example = r.Query("from") == "", r.Query("example")
	if err := r.Get(web.URL("/v1/catalog/template", "from", r.Query("from"), "version", r.Query("version"), "copy", r.Query("copy"), "example", v.example), &v.content); err != nil {
		return err
	}
	f := v.content.Form
	if v.onlyYAML = f == nil; f != nil && r.Query("view") == "yaml" {
		if v.content.BasedOn == "" && v.example == "" { // an example to edit
			f.ID, f.Name, f.Fee, f.Down, f.Up = "new-plan", "New plan", "19.90", "100", "40"
		}
		v.content.YAML, v.content.Form = f.YAML(), nil
		if o, problems := parse(v.content.YAML); len(problems) == 0 {
			v.content.YAML = string(sheet.Write(&o))
		}
	}
	v.fill(0)
	return nil
}

// open shows a saved draft with its errors in place.
func (v *editorView) open(r *console.Request) error {
	var d Draft
	if err := r.Get(web.Path(draftsRoute, v.id), &d); err != nil {
		return err
	}
	v.content, v.state, r.Status = *d.Content, d.State, http.StatusOK
	v.fill(d.Revision)
	var checked Checked
	if err := r.Post("/v1/catalog/check", v.content, &checked); err != nil {
		return err
	}
	if v.content.Form == nil {
		v.errors, v.onlyYAML = checked.Errors, len(checked.Errors) == 0 && checked.Form == nil
		return nil
	}
	for _, p := range checked.Errors {
		r.Form.Fail(p.Field, problemText(r, p))
		v.advanced = v.advanced || slices.Contains(strings.Fields(advancedFieldNames), p.Field)
	}
	return nil
}

// fill puts the content into the page's inputs.
func (v *editorView) fill(revision int64) {
	f, c := v.form, &v.content
	f.Set("revision", strconv.FormatInt(revision, 10))
	f.Set("based_on", c.BasedOn)
	f.Set("new_version", strconv.FormatBool(c.NewVersion))
	if c.Form == nil {
		f.Set("yaml", c.YAML)
		return
	}
	shown := c.Form.withDefaults()
	shown.Quota, shown.TTL = c.Form.Quota, c.Form.TTL // their defaults depend on the usage price
	for name, value := range shown.texts() {
		f.Set(name, *value)
	}
	f.Set("grandfathered", strconv.FormatBool(shown.Keep))
}

// read takes the content from the submitted inputs.
func (v *editorView) read() {
	f := v.form
	v.content = Content{BasedOn: f.Get("based_on"), NewVersion: f.Checked("new_version")}
	if f.Values.Has("yaml") {
		v.content.YAML = strings.ReplaceAll(f.Values.Get("yaml"), "\r\n", "\n")
		return
	}
	v.content.Form = &Form{Keep: f.Checked("grandfathered")}
	for name, value := range v.content.Form.texts() {
		if *value = f.Get(name); slices.Contains(numberFields(), name) {
			*value = f.Decimal(name)
		}
	}
	// A price such as 0,015 cannot be a number of thousands.
	if rest, ok := strings.CutPrefix(v.content.Form.UsagePrice, "0,"); ok {
		v.content.Form.UsagePrice = "0." + rest
	}
}

// save stores the submitted draft, and returns the redirect that the pressed button asks for.
func (v *editorView) save(r *console.Request) (redirect func() error, err error) {
	v.read()
	content, step, tone, message := v.content, r.Form.Get("step"), web.OK, ""
	var checked Checked
	if err := r.Post("/v1/catalog/check", content, &checked); err != nil {
		return nil, err
	}
	switch {
	case step == "yaml":
		content.YAML, content.Form = checked.YAML, nil
	case step == "form" && checked.Form != nil:
		content.YAML, content.Form = "", checked.Form
	case step == "form" && len(checked.Errors) > 0:
		tone, message = web.Warn, web.T(r, "Correct the errors before you switch to the form.")
	case step == "save" || step == "fork":
		message = web.T(r, "The draft is saved.")
	}
	var saved Draft
	if revision, _ := strconv.ParseInt(r.Form.Get("revision"), 10, 64); v.id == "" || step == "fork" {
		err = r.Post(draftsRoute, content, &saved)
	} else {
		err = r.Post(web.Path(draftsRoute, v.id), updateRequest{Revision: revision, Content: content}, &saved)
	}
	next := web.Path(draftsPage, saved.ID)
	if step == "" && len(checked.Errors) == 0 {
		next += "/review"
	}
	return func() error { return r.RedirectWith(next, tone, message) }, err
}

// problemText translates a problem where a translation exists. Those of the tariff language are in English.
func problemText(ctx context.Context, p Problem) string {
	if p.Field == "" && p.Path != "" && !strings.HasSuffix(p.Message, ".") {
		return p.Path + ": " + p.Message
	}
	return web.T(ctx, p.Message)
}

// translated reports whether the form has a name in some language.
func (v *editorView) translated() bool {
	for name, value := range v.content.Form.texts() {
		if strings.Contains(name, "names.") && *value != "" {
			return true
		}
	}
	return false
}

// nameLanguages puts English last, because the plain name is usually the English one.
func nameLanguages() []web.Language {
	all := web.Languages()
	return append(all[1:], all[0])
}

func (v *editorView) lines() []string { return strings.Split(v.content.YAML, "\n") }

// rows leaves room for new lines, so that the editor does not scroll away from its line numbers.
func (v *editorView) rows() int { return max(len(v.lines())+8, 24) }

func (v *editorView) errorAt(line int) bool {
	return slices.ContainsFunc(v.errors, func(p Problem) bool { return p.Line == line })
}

func (v *editorView) excerpt(line int) string {
	if lines := v.lines(); line >= 1 && line <= len(lines) {
		return label(strings.TrimSpace(lines[line-1]))
	}
	return ""
}

// choice returns a drop-down field from values and labels. The first value is the language's default, which an empty
// value means too. A value that the list lacks is added, so that saving cannot change it.
func (v *editorView) choice(name, title string, pairs ...string) web.Field {
	field, value := web.Field{Name: name, Label: title}, v.form.Get(name)
	for i := 0; i+1 < len(pairs); i += 2 {
		field.Options = append(field.Options, web.Option{Value: pairs[i], Label: pairs[i+1]})
	}
	switch {
	case value == "":
		field.Options[0].Value = ""
	case !slices.ContainsFunc(field.Options, func(o web.Option) bool { return o.Value == value }):
		field.Options = append(field.Options, web.Option{Value: value, Label: value})
	}
	return field
}

func (v *editorView) periodField(ctx context.Context) web.Field {
	var pairs []string
	for _, e := range []Every{{1, "month"}, {30, "day"}, {1, "day"}, {1, "week"}, {3, "month"}, {6, "month"}, {1, "year"}} {
		pairs = append(pairs, periodText(&tariff.Period{Unit: tariff.PeriodUnit(e.Unit), Count: e.Count}), everyText(ctx, e))
	}
	return v.choice("every", web.T(ctx, "Period"), pairs...)
}

func (v *editorView) cancelPage() string {
	if v.id == "" && v.content.BasedOn != "" {
		return web.Path(catalogPage, v.content.BasedOn)
	}
	return catalogPage
}

func draftName(ctx context.Context, d Draft) string {
	return cmp.Or(d.Name, d.Offering, web.T(ctx, "Untitled"))
}
