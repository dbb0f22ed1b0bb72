package web

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"io"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/a-h/templ"
)

// The kit's own form fields.
const (
	keyField  = "_key"
	stepField = "_step"
)

// Form holds what the user entered and what is wrong with it. Its methods render the fields.
type Form struct {
	Values url.Values
	Key    string // the idempotency key: a form that is submitted twice sends the same one
	ID     string // tells apart the fields of two forms on one page
	Asking bool   // its marked fields are questions, so no error is shown above them

	Sealer Sealer // of the file that FileInput keeps; nil if it has no secrets

	problems []problem
	file     *File
}

type problem struct {
	field, text string
	shown       bool // beside its field
}

// NewForm returns a form with a new key and initial values, which come as name, value, name, value.
func NewForm(pairs ...string) *Form {
	f := &Form{Values: url.Values{}, Key: rand.Text()}
	for i := 0; i+1 < len(pairs); i += 2 {
		f.Values.Add(pairs[i], pairs[i+1])
	}
	return f
}

// Get returns a field's value without the space around it. Read passwords from Values.
func (f *Form) Get(name string) string { return strings.TrimSpace(f.Values.Get(name)) }

// Set changes a field's value.
func (f *Form) Set(name string, values ...string) { f.Values[name] = values }

// Checked reports whether a checkbox is ticked.
func (f *Form) Checked(name string) bool { return f.Get(name) != "" && f.Get(name) != "false" }

// List returns the values of a field that repeats or has one value on each line. Empty ones are left out.
func (f *Form) List(name string) []string {
	list := []string{}
	for line := range strings.Lines(strings.Join(f.Values[name], "\n")) {
		if line = strings.TrimSpace(line); line != "" {
			list = append(list, line)
		}
	}
	return list
}

var (
	spacedThousands = regexp.MustCompile(`^-?[0-9]{1,3}( [0-9]{3})+([.,][0-9]+)?$`)
	commaThousands  = regexp.MustCompile(`^-?[0-9]{1,3}(,[0-9]{3})+\.[0-9]+$`)
	decimalComma    = regexp.MustCompile(`^-?[0-9]+,[0-9]{1,2}$`)
)

// Decimal returns a number as the API reads it. It accepts Arabic-Indic digits, "1 250,50" and "1,250.50".
// Anything ambiguous, such as "1,250", keeps its comma, so that the API refuses it.
func (f *Form) Decimal(name string) string {
	text := strings.Map(func(r rune) rune {
		switch {
		case r >= '٠' && r <= '٩':
			return '0' + r - '٠'
		case r >= '۰' && r <= '۹':
			return '0' + r - '۰'
		case r == '٫':
			return '.'
		case r == '−':
			return '-'
		case r == '٬' || unicode.IsSpace(r):
			return ' '
		}
		return r
	}, Plain(f.Get(name)))
	if spacedThousands.MatchString(text) {
		text = strings.ReplaceAll(text, " ", "")
	}
	switch {
	case commaThousands.MatchString(text):
		return strings.ReplaceAll(text, ",", "")
	case decimalComma.MatchString(text):
		return strings.Replace(text, ",", ".", 1)
	}
	return text
}

// Time reads a field of type date or datetime-local in the reader's zone. An empty field gives the zero time;
// so does a malformed one, which also gets an error.
func (f *Form) Time(ctx context.Context, name string) time.Time {
	for _, layout := range []string{time.DateOnly, "2006-01-02T15:04", "2006-01-02T15:04:05", time.RFC3339} {
		if t, err := time.ParseInLocation(layout, f.Get(name), LocaleOf(ctx).Zone); err == nil {
			return t
		}
	}
	if f.Get(name) != "" {
		f.Fail(name, T(ctx, "Enter a valid date."))
	}
	return time.Time{}
}

// Fail records an error. It appears beside the field, or above the form if the form has no such field.
// An error of "phones[1]" or "address.city" also belongs to a field named "phones" or "address".
func (f *Form) Fail(field, message string) {
	f.problems = append(f.problems, problem{field: field, text: message})
}

// Require records an error for each of the fields that is empty, and reports whether the form is still valid.
func (f *Form) Require(ctx context.Context, names ...string) bool {
	for _, name := range names {
		if f.Get(name) == "" {
			f.Fail(name, T(ctx, "Fill in this field."))
		}
	}
	return !f.Failed()
}

// Failed reports whether the form has errors.
func (f *Form) Failed() bool { return len(f.problems) > 0 }

// Confirmed reports whether the user pressed the main button of Confirm.
func (f *Form) Confirmed() bool { return f.Get(stepField) == "confirm" }

// WentBack reports whether the user pressed Back in Confirm, and wants the form again.
func (f *Form) WentBack() bool { return f.Get(stepField) == "back" }

// takeError returns a field's errors and notes that they are shown.
func (f *Form) takeError(name string) string {
	var texts []string
	for i, p := range f.problems {
		if p.field == name || strings.HasPrefix(p.field, name+"[") || strings.HasPrefix(p.field, name+".") {
			f.problems[i].shown = true
			texts = append(texts, p.text)
		}
	}
	return strings.Join(texts, " ")
}

// Post is the form element around its children. An empty action submits to the page's own address.
func (f *Form) Post(action string) templ.Component { return f.element(action, false) }

// Upload is Post for a form with a field of type file.
func (f *Form) Upload(action string) templ.Component { return f.element(action, true) }

func (f *Form) element(action string, files bool) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		// The fields come first, so that the summary above them knows which errors they did not show.
		children := templ.GetChildren(ctx)
		ctx = templ.ClearChildren(ctx)
		var fields bytes.Buffer
		if err := children.Render(ctx, &fields); err != nil {
			return err
		}
		return formElement(f, cmp.Or(action, Here(ctx)), files, templ.Raw(fields.String())).Render(ctx, w)
	})
}

// carried returns the names of the values that Confirm passes on.
func (f *Form) carried() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f.Values)), func(name string) bool { return name == stepField })
}

func (f *Form) fieldID(name string) string { return cmp.Or(f.ID, "field") + "-" + name }

// Field describes an input.
type Field struct {
	Name, Label  string
	Type         string // an HTML input type, "decimal" for amounts or "numeric" for codes; text if empty
	Hint         string
	Placeholder  string
	Unit         string   // shown after the input, such as a currency
	Autocomplete string   // "off" if empty
	Options      []Option // of Select, Radios and Checkboxes
	Rows         int      // of TextArea
	Code         bool     // left to right; a TextArea also gets a fixed-width font
	Required     bool
	Autofocus    bool
	ReadOnly     bool
	Multiple     bool // several files
}

// Option is a choice in a field.
type Option struct{ Value, Label, Hint string }

// Options returns choices whose labels are their values.
func Options(values ...string) []Option {
	options := make([]Option, len(values))
	for i, v := range values {
		options[i] = Option{Value: v, Label: v}
	}
	return options
}

// Confirmation describes the buttons of Form.Confirm.
type Confirmation struct {
	Action string // where to submit; the page's own address if empty
	Label  string // of the main button; it names the action, such as "Take 29.90 EUR"
	Danger bool
	Back   bool   // offer a button that returns to the form; see Form.WentBack
	Cancel string // the address of the Cancel link
}

// foldFilters keeps the search and the required fields in view. Two more fit beside them.
func foldFilters(fields []Field) (shown, folded []Field) {
	for _, field := range fields {
		if field.Required || field.Type == "search" || field.Type == "hidden" {
			shown = append(shown, field)
		} else {
			folded = append(folded, field)
		}
	}
	if len(folded) <= 2 {
		return fields, nil
	}
	return shown, folded
}

// chosen puts a filter's value into words.
func (field Field) chosen(ctx context.Context, value string) string {
	if field.Type == "checkbox" {
		return field.Label
	}
	if i := slices.IndexFunc(field.Options, func(o Option) bool { return o.Value == value }); i >= 0 {
		value = field.Options[i].Label
	} else if field.Options != nil { // it is none of the user's choices
		value = "?"
	}
	return field.Label + ": " + Isolate(ctx, value)
}

func (field Field) withAny(ctx context.Context) Field {
	if !field.Required && !slices.ContainsFunc(field.Options, func(o Option) bool { return o.Value == "" }) {
		field.Options = append([]Option{{Label: T(ctx, "Any")}}, field.Options...)
	}
	return field
}

func filterForm(ctx context.Context, fields []Field) (f *Form, active bool) {
	f = &Form{Values: queryOf(ctx), ID: "filter"}
	return f, slices.ContainsFunc(fields, func(field Field) bool { return !field.Required && f.Get(field.Name) != "" })
}

// attributes returns what all controls have in common.
func (f *Form) attributes(field Field, problem string) templ.Attributes {
	id := f.fieldID(field.Name)
	a := templ.Attributes{"id": id, "name": field.Name, "required": field.Required, "readonly": field.ReadOnly,
		"autofocus": field.Autofocus && !f.Failed() || problem != ""}
	if field.Placeholder != "" {
		a["placeholder"] = field.Placeholder
	}
	if problem != "" {
		a["aria-invalid"] = "true"
	}
	if problem != "" || field.Hint != "" {
		a["aria-describedby"] = id + "-help"
	}
	return a
}

func (f *Form) inputAttributes(field Field, problem string) templ.Attributes {
	a := f.attributes(field, problem)
	kind := cmp.Or(field.Type, "text")
	a["type"], a["autocomplete"] = kind, cmp.Or(field.Autocomplete, "off")
	if kind == "decimal" || kind == "numeric" {
		a["type"], a["inputmode"] = "text", kind
	}
	if field.Multiple {
		a["multiple"] = true
	}
	if kind != "password" && kind != "file" {
		a["value"] = f.Values.Get(field.Name)
	}
	if field.Code || kind != "text" && kind != "search" {
		a["dir"] = "ltr"
	}
	return a
}
