package launch

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"meridian/central/database/db"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/launch/form"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// editor is the page of a draft, as a form or as YAML.
type editor struct {
	id      string // of the draft; empty until it is saved
	draft   offerings.Draft
	content offerings.Content // always as YAML
	options form.Options
	values  *web.Form
	form    *form.Form // nil shows the YAML
	errors  []offerings.Problem
	samples samples

	example bool
	unsaved bool // saving was refused
}

// draftChange is the request of POST /v1/catalog/drafts/{id}.
type draftChange struct {
	Revision int64 `json:"revision"`
	offerings.Content
}

// editorPage saves the draft on every submission, so that no input is lost, and shows its errors when it is opened.
func editorPage(r *console.Request) (err error) {
	v := &editor{id: r.Param("id"), values: r.Form}
	switch {
	case r.Submitted():
		if next, err := v.save(r); r.Check(err) {
			return next()
		}
		v.unsaved = true
		v.show(r, r.Form.Values.Has("yaml"))
	case v.id == "":
		err = v.start(r)
	default:
		err = v.open(r)
	}
	if err != nil {
		return err
	}
	if v.draft.State == offerings.Waiting {
		return r.Redirect(launchPath(v.draft), "")
	}
	v.samples.load(r, v)
	return r.Render(v.title(r), editorContent(v))
}

func (v *editor) title(ctx context.Context) string {
	if v.content.NewVersion {
		return web.T(ctx, "New version of {offering}", v.content.BasedOn)
	}
	return web.T(ctx, "New plan")
}

// read returns the one offering of a valid file, or nil.
func read(file string) *tariff.Offering {
	if list, err := sheet.Read("draft", []byte(file), nil); err == nil && len(list) == 1 {
		return &list[0]
	}
	return nil
}

// loadOptions reads what the form needs to know of the catalog.
func (v *editor) loadOptions(r *console.Request) (err error) {
	if v.options.Plans, err = publishedPlans(r, v.content.YAML); err != nil || !v.content.NewVersion {
		return err
	}
	v.options.Plans = slices.DeleteFunc(v.options.Plans, func(o web.Option) bool { return o.Value == v.content.BasedOn })
	var published offerings.Published
	if r.Get(web.Path(offeringsRoute, v.content.BasedOn), &published) == nil { // otherwise the draft is checked as a new offering
		v.options.Published = read(published.YAML)
	}
	return nil
}

// start shows an empty draft, an example, a copy or a new version.
func (v *editor) start(r *console.Request) error {
	from, example, asYAML := r.Query("from"), r.Query("example"), r.Query("view") == "yaml"
	if err := r.Get(web.URL("/v1/catalog/template", "from", from, "version", r.Query("version"), "copy",
		r.Query("copy"), "example", example), &v.content); err != nil {
		return err
	}
	if f := v.content.Form; f != nil {
		if from+example == "" && asYAML { // something to edit
			f.ID, f.Name, f.Fee, f.Down, f.Up = "new-plan", "New plan", "19.90", "100", "40"
		}
		v.content.YAML, v.content.Form = f.YAML(), nil
	}
	if o := read(v.content.YAML); o != nil { // without an example's comments, which edits would make wrong
		v.content.YAML = string(sheet.Write(o))
	} else if d, ok := form.Open(v.content.YAML); ok && from+example == "" {
		form.New(r, d, form.Options{}).Blank()
		v.content.YAML = d.String()
	}
	v.example = example != ""
	v.values.Set("revision", "0")
	err := v.loadOptions(r)
	v.show(r, asYAML)
	return err
}

// open shows a saved draft with its errors in place.
func (v *editor) open(r *console.Request) error {
	if err := r.Get(web.Path(draftsRoute, v.id), &v.draft); err != nil {
		return err
	}
	var checked offerings.Checked
	if err := r.Post(checkRoute, v.draft.Content, &checked); err != nil {
		return err
	}
	v.content, r.Status = *v.draft.Content, http.StatusOK
	v.content.YAML, v.content.Form = checked.YAML, nil
	v.values.Set("revision", strconv.FormatInt(v.draft.Revision, 10))
	err := v.loadOptions(r)
	if v.show(r, r.Query("view") == "yaml"); v.form == nil {
		v.errors = checked.Errors
		return err
	}
	explained := map[[2]string]bool{}
	for _, p := range append(checked.Errors, v.form.Problems()...) {
		if input, message := v.form.Explain(p); !explained[[2]string{input, message}] {
			explained[[2]string{input, message}], v.errors = true, append(v.errors, offerings.Problem{Field: input})
			v.values.Fail(input, message)
		}
	}
	return err
}

// show puts the content into the page's inputs. A file that the form cannot read shows as YAML.
func (v *editor) show(r *console.Request, asYAML bool) {
	v.values.Set("based_on", v.content.BasedOn)
	v.values.Set("new_version", strconv.FormatBool(v.content.NewVersion))
	d, ok := form.Open(v.content.YAML)
	if v.form = nil; asYAML || !ok {
		return
	}
	v.form = form.New(r, d, v.options)
	v.values.Set("file", v.content.YAML)
	v.values.Set(form.BoxesField, "true")
	for _, in := range v.form.Inputs() {
		v.values.Set(in.Name, in.Values...)
	}
}

// take reads the content from the submitted inputs. It returns the section that a button has changed, and a warning.
func (v *editor) take(r *console.Request) (section, warning string, err error) {
	f, unix := v.values, strings.NewReplacer("\r\n", "\n")
	v.content = offerings.Content{BasedOn: f.Get("based_on"), NewVersion: f.Checked("new_version"), YAML: unix.Replace(f.Values.Get("yaml"))}
	if err := v.loadOptions(r); err != nil || f.Values.Has("yaml") {
		return "", "", err
	}
	v.content.YAML = unix.Replace(f.Values.Get("file"))
	if d, ok := form.Open(v.content.YAML); ok {
		before := d.String()
		v.form = form.New(r, d, v.options)
		v.form.DropBorrowedNames(f, borrowed)
		if section, warning = v.form.Apply(f, f.Get("do")); d.String() != before {
			v.content.YAML = d.String()
		}
		v.form = form.New(r, d, v.options)
	}
	return section, warning, nil
}

// save stores the submitted draft, and returns the redirect that the pressed button asks for.
func (v *editor) save(r *console.Request) (redirect func() error, err error) {
	section, warning, err := v.take(r)
	if err != nil {
		return nil, err
	}
	var checked offerings.Checked
	if err := r.Post(checkRoute, v.content, &checked); err != nil {
		return nil, err
	}
	step, saved := r.Form.Get("step"), offerings.Draft{}
	if revision, _ := strconv.ParseInt(r.Form.Get("revision"), 10, 64); v.id == "" || step == "fork" {
		err = r.Post(draftsRoute, v.content, &saved)
	} else {
		err = r.Post(web.Path(draftsRoute, v.id), draftChange{revision, v.content}, &saved)
	}
	query, asYAML := sampleQuery(r.Form.Values), step == "yaml" || step != "form" && r.Form.Values.Has("yaml")
	if _, readable := form.Open(v.content.YAML); step == "form" && !readable {
		warning = web.T(r, "Correct the errors before you switch to the form.")
	}
	if asYAML {
		query.Set("view", "yaml")
	}
	next, tone, message := web.Path(draftsPage, saved.ID)+(&url.URL{RawQuery: query.Encode(), Fragment: section}).String(), web.OK, ""
	switch {
	case warning != "":
		next, _, _ = strings.Cut(next, "#") // the message is at the top
		tone, message = web.Warn, warning
	case step == "save" || step == "fork":
		message = web.T(r, "The draft is saved.")
	case step+r.Form.Get("do") == "" && len(checked.Errors) == 0 && (v.form == nil || len(v.form.Problems()) == 0):
		next = launchPath(saved)
	}
	return func() error { return r.RedirectWith(next, tone, message) }, err
}

// problemText translates a problem where a translation exists. Those of the tariff language are in English.
func problemText(ctx context.Context, p offerings.Problem) string {
	if p.Path != "" && !strings.HasSuffix(p.Message, ".") {
		return p.Path + ": " + p.Message
	}
	return web.T(ctx, p.Message)
}

// sections returns those that are in sight, or those that are folded away. One with an error is in sight.
func (v *editor) sections(folded bool) []*form.Section {
	return slices.DeleteFunc(slices.Clone(v.form.Sections), func(s *form.Section) bool {
		return folded != (!v.form.Uses(s) && !v.failsIn(s))
	})
}

func (v *editor) failsIn(s *form.Section) bool {
	return slices.ContainsFunc(s.Groups, func(g *form.Group) bool { return slices.ContainsFunc(g.Inputs, v.fails) })
}

func (v *editor) fails(in *form.Input) bool {
	return slices.ContainsFunc(v.errors, func(p offerings.Problem) bool { return p.Field == in.Name })
}

func (v *editor) foldedTitle(ctx context.Context) string {
	return web.Join(ctx, db.Column(v.sections(true), func(s *form.Section) string { return s.Title })...)
}

// borrowed reports whether an id is still that of an example or of a copy.
func borrowed(id string) bool {
	return strings.HasSuffix(id, "-copy") || slices.ContainsFunc(descriptions(), func(d [2]string) bool { return d[0] == id })
}

// inputs returns those of a group that are in sight, or those that are folded away. One with an error is in sight.
func (v *editor) inputs(g *form.Group, folded bool) []*form.Input {
	return slices.DeleteFunc(slices.Clone(g.Inputs), func(in *form.Input) bool {
		return folded != (in.More && !v.fails(in))
	})
}

func (v *editor) lines() []string { return strings.Split(v.content.YAML, "\n") }

// rows leaves room for new lines, so that the editor does not scroll away from its line numbers.
func (v *editor) rows() int { return max(len(v.lines())+8, 24) }

func (v *editor) errorAt(line int) bool {
	return slices.ContainsFunc(v.errors, func(p offerings.Problem) bool { return p.Line == line })
}

func (v *editor) excerpt(line int) string {
	if lines := v.lines(); line >= 1 && line <= len(lines) {
		text := strings.TrimSpace(lines[line-1])
		return strings.ToValidUTF8(text[:min(len(text), 200)], "")
	}
	return ""
}

func (v *editor) cancelPage() string {
	if v.id == "" && v.content.BasedOn != "" {
		return web.Path(catalogPage, v.content.BasedOn)
	}
	return catalogPage
}
