package form

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"meridian/central/office/customers/offerings/naming"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

const textContext = web.Context("launch/form")

// BoxesField is a field that a page with checkboxes must submit. A browser sends nothing for a box that is not ticked.
const BoxesField = "boxes"

// Control is the kind of an input.
type Control int

// Controls.
const (
	Line Control = iota
	Select
	Checkbox
	Checkboxes
)

// Input is one field. Its name is the path of its value in the file, such as recurring[0].price.
type Input struct {
	web.Field
	Control Control
	Values  []string // what it shows
	More    bool     // it is rarely needed, so it is folded away

	set func(values []string)
}

// Button adds or removes a part.
type Button struct {
	ID, Label string
	do        func()
}

// Group is one part of the offering, such as a fee.
type Group struct {
	Title, Note string
	Inputs      []*Input
	Buttons     []Button
}

// Section is the parts of one kind.
type Section struct {
	ID, Title, Note string
	Groups          []*Group
	Buttons         []Button
}

// Options is what the form needs to know of the catalog.
type Options struct {
	Published *tariff.Offering // the version that the draft follows; nil for a new offering
	Plans     []web.Option     // the published offerings
}

// Form is the inputs of a document as it was when the form was made.
type Form struct {
	*Document
	Sections []*Section

	ctx     context.Context
	options Options
	renames []func() // they follow the other changes, whose choices have the old names
	settled []string // the paths of launched promotions, each with a dot
	refusal string
}

// New returns the form of a document, in the context's language.
func New(ctx context.Context, d *Document, options Options) *Form {
	locale := web.LocaleOf(ctx)
	locale.Context = textContext
	f := &Form{Document: d, ctx: web.WithLocale(ctx, locale), options: options}
	for _, section := range []func(){
		f.plan, f.fees, f.bundle, f.speeds, f.allowances, f.usage, f.windows, f.addOns, f.sharing, f.partners, f.discounts, f.sale, f.network,
	} {
		section()
	}
	return f
}

// Inputs returns the inputs of all sections.
func (f *Form) Inputs() (all []*Input) {
	for _, s := range f.Sections {
		for _, g := range s.Groups {
			all = append(all, g.Inputs...)
		}
	}
	return all
}

// Apply changes the document by the submitted values that differ from those shown, and presses the button with an id,
// if there is one. It returns that button's section, and a sentence if a change was refused. The form is then outdated.
func (f *Form) Apply(submitted *web.Form, button string) (section, refusal string) {
	before := f.String()
	for _, in := range f.Inputs() {
		if values, changed := in.read(submitted); changed {
			in.set(values)
		}
	}
	for _, rename := range f.renames {
		rename()
	}
	for _, s := range f.Sections {
		buttons := s.Buttons
		for _, g := range s.Groups {
			buttons = slices.Concat(buttons, g.Buttons)
		}
		if i := slices.IndexFunc(buttons, func(b Button) bool { return b.ID == button }); i >= 0 {
			buttons[i].do()
			section = s.ID
		}
	}
	if f.String() != before {
		f.complete()
	}
	return section, f.refusal
}

var lineBreaks = strings.NewReplacer("\r", "", "\n", "", "\x00", "\ufffd")

func (in *Input) read(submitted *web.Form) (values []string, changed bool) {
	if in.Control == Checkbox || in.Control == Checkboxes {
		values = submitted.Values[in.Name]
		return values, submitted.Checked(BoxesField) && !slices.Equal(slices.Sorted(slices.Values(values)), slices.Sorted(slices.Values(in.Values)))
	}
	// A browser drops line breaks from a line, and changes them in a choice.
	sent := func(text string) string { return strings.TrimSpace(lineBreaks.Replace(text)) }
	typed := sent(submitted.Values.Get(in.Name))
	if !submitted.Values.Has(in.Name) || in.ReadOnly || typed == sent(in.Values[0]) {
		return nil, false
	}
	if in.Type == "decimal" {
		typed = Number(submitted, in.Name)
	}
	return []string{typed}, true
}

// place is a mapping of the document, with its path.
type place struct {
	*node
	path string
}

func (f *Form) top() place { return place{node: f.root} }

func (p place) name(key string) string { return strings.TrimPrefix(p.path+"."+key, ".") }

// each returns the mappings of a list.
func (p place) each(key string) (out []place) {
	for i, item := range p.items(key) {
		if item.token == "" {
			out = append(out, place{item, p.name(key) + "[" + strconv.Itoa(i) + "]"})
		}
	}
	return out
}

func (f *Form) section(id, title, note string) *Section {
	f.Sections = append(f.Sections, &Section{ID: id, Title: title, Note: note})
	return f.Sections[len(f.Sections)-1]
}

func (s *Section) group(title string) *Group {
	s.Groups = append(s.Groups, &Group{Title: title})
	return s.Groups[len(s.Groups)-1]
}

func (s *Section) button(id, label string, do func()) {
	s.Buttons = append(s.Buttons, Button{id, label, do})
}

func (g *Group) button(id, label string, do func()) {
	g.Buttons = append(g.Buttons, Button{id, label, do})
}

func (g *Group) input(name, label string, control Control, values []string, set func([]string)) *Input {
	in := &Input{Field: web.Field{Name: name, Label: label}, Control: control, Values: values, set: set}
	g.Inputs = append(g.Inputs, in)
	return in
}

// line adds an input for one value.
func (g *Group) line(p place, key, label string, x format) *Input {
	shown := x.show(p.text(key))
	in := g.input(p.name(key), label, Line, []string{shown}, func(v []string) { p.set(key, x.token(v[0])) })
	in.Type, in.Unit, in.Code = x.kind, x.unit, x.code
	if x.kind == "date" && shown != "" && !IsDate(shown) {
		in.Type, in.Code = "", true
	}
	return in
}

// list adds an input for values that are separated by commas.
func (g *Group) list(p place, key, label string) *Input {
	return g.input(p.name(key), label, Line, []string{strings.Join(p.texts(key), ", ")}, func(v []string) {
		var texts []string
		for _, text := range strings.FieldsFunc(v[0], func(c rune) bool { return c == ',' || c == '،' }) {
			if text = strings.TrimSpace(text); text != "" {
				texts = append(texts, text)
			}
		}
		p.setTexts(key, texts...)
	})
}

// options makes choices from pairs of value and label.
func options(pairs ...string) (out []web.Option) {
	for i := 0; i+1 < len(pairs); i += 2 {
		out = append(out, web.Option{Value: pairs[i], Label: pairs[i+1]})
	}
	return out
}

// offer sets the choices. A value that they lack is added, so that saving cannot change it.
func (in *Input) offer(choices []web.Option) *Input {
	in.Options = slices.Clone(choices)
	for _, value := range in.Values {
		if !slices.ContainsFunc(in.Options, func(o web.Option) bool { return o.Value == value }) {
			in.Options = append(in.Options, web.Option{Value: value, Label: cmp.Or(value, web.None)})
		}
	}
	return in
}

// choice adds a drop-down list. An absent value shows as the first choice, which must be the language's default.
func (g *Group) choice(p place, key, label string, choices []web.Option) *Input {
	shown := cmp.Or(p.text(key), choices[0].Value)
	return g.input(p.name(key), label, Select, []string{shown}, func(v []string) { p.set(key, plain().token(v[0])) }).offer(choices)
}

// boxes adds checkboxes for a list.
func (g *Group) boxes(p place, key, label string, choices []web.Option) *Input {
	return g.input(p.name(key), label, Checkboxes, p.texts(key), func(v []string) { p.setTexts(key, v...) }).offer(choices)
}

func (g *Group) box(name, label string, ticked bool, set func(bool)) *Input {
	var shown []string
	if ticked {
		shown = []string{"true"}
	}
	return g.input(name, label, Checkbox, shown, func(v []string) { set(len(v) > 0) })
}

// flag adds a checkbox for a boolean.
func (g *Group) flag(p place, key, label string) *Input {
	return g.box(p.name(key), label, p.text(key) == "true", func(on bool) {
		if on {
			p.set(key, "true")
		} else {
			p.set(key, "")
		}
	})
}

func (in *Input) hint(text string) *Input { in.Hint = text; return in }

func (in *Input) required() *Input { in.Required = true; return in }

func (in *Input) more() *Input { in.More = true; return in }

// moreIfEmpty folds an input away unless it has a value.
func (in *Input) moreIfEmpty() *Input { in.More = strings.Join(in.Values, "") == ""; return in }

// then adds what else must change with the input.
func (in *Input) then(after func()) *Input {
	set := in.set
	in.set = func(v []string) { set(v); after() }
	return in
}

// title is a part's name in the reader's language.
func (f *Form) title(n *node) string {
	return naming.Of(f.ctx, n.text("name"), tariff.Translations{EN: n.text("names.en"), RU: n.text("names.ru"), AR: n.text("names.ar")})
}

// translations adds the inputs for a name in each language. They are in sight if they have a value, because a
// translation must change with its name.
func (f *Form) translations(g *Group, p place) {
	g.line(p, "names.ru", web.T(f.ctx, "Name in Russian"), plain()).moreIfEmpty()
	g.line(p, "names.ar", web.T(f.ctx, "Name in Arabic"), plain()).moreIfEmpty()
	g.line(p, "names.en", web.T(f.ctx, "Name in English"), plain()).moreIfEmpty()
}

// named adds the input for the name of a part that others refer to.
func (f *Form) named(g *Group, p place, label string, k kind) {
	old := p.text("name")
	in := g.input(p.name("name"), label, Line, []string{old}, func(v []string) {
		f.renames = append(f.renames, func() { f.rename(p.node, k, v[0]) })
	}).required()
	if o := f.options.Published; o != nil && k != window && (o.Allowance(old) != nil || isCharge(o, old)) {
		in.ReadOnly, in.More, in.Hint = true, true, web.T(f.ctx, "Running periods use this name. Change its translations instead.")
	}
	if k != window {
		f.translations(g, p)
	}
}

func isCharge(o *tariff.Offering, name string) bool {
	return slices.ContainsFunc(o.Recurring, func(x tariff.Recurring) bool { return x.Name == name }) ||
		slices.ContainsFunc(o.OneTime, func(x tariff.OneTime) bool { return x.Name == name }) ||
		slices.ContainsFunc(o.Usage, func(x tariff.Usage) bool { return x.Name == name })
}

// namesOf offers the parts of some lists.
func (f *Form) namesOf(lists ...string) (out []web.Option) {
	for _, list := range lists {
		for _, item := range f.root.items(list) {
			out = append(out, web.Option{Value: item.text("name"), Label: f.title(item)})
		}
	}
	return out
}

// fresh returns the token of a name that no part has.
func (f *Form) fresh(base string) string {
	name := base
	for n := 2; f.taken(name, "recurring", "one_time", "usage", "allowances", "windows", "profiles"); n++ {
		name = base + " " + strconv.Itoa(n)
	}
	return sheet.Scalar(name)
}
