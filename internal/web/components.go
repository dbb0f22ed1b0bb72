package web

import (
	"context"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"
)

// Tone is the colour of a tag or notice.
type Tone string

// Tones.
const (
	Neutral Tone = "neutral"
	Info    Tone = "info"
	OK      Tone = "ok"
	Warn    Tone = "warn"
	Bad     Tone = "bad"
)

// Action is a button or menu entry.
type Action struct {
	Label, Href string
	Post        bool // submit an empty form with an idempotency key instead of following a link
	Primary     bool
	Danger      bool
	Hide        bool // leave it out, as when the user lacks the permission
}

func (a Action) class() string {
	switch {
	case a.Danger:
		return "button danger"
	case a.Primary:
		return "button main"
	}
	return "button"
}

func shown(actions []Action) []Action {
	return slices.DeleteFunc(slices.Clone(actions), func(a Action) bool { return a.Hide || a.Label == "" })
}

// Head is the top of a page.
type Head struct {
	Title   string
	Tags    []Cell   // beside the title
	Details []string // one line under the title, joined by dots
	Back    Action   // a link above the title
	Actions []Action
	More    []Action // in the More menu
}

// Tile is a large figure.
type Tile struct {
	Label, Value, Note string
	Href               string
	Tone               Tone   // colours the value
	Unit               string // small, after the value
	Change             Cell   // its text and tone, before the note
	Trend              Trend
	Hide               bool
}

// Fact is a line of a description list.
type Fact struct {
	Label string
	Value Cell
	Hide  bool
}

// Event is a line of a timeline.
type Event struct {
	Text, Href string
	Tag        Cell
	At         time.Time
	Note       string // who or where
}

// Cell is one value. It renders as a component, isolated from the direction of the text around it.
type Cell struct {
	Text    string
	Href    string          // makes it a link
	Tone    Tone            // makes it a tag
	Note    string          // small print below
	Title   string          // shown on hover
	Code    bool            // an id or address: left to right and on one line
	NoWrap  bool            // on one line
	Export  string          // the value in CSV and XLSX, if it is not Text
	Content templ.Component // shown instead of Text
}

// Render implements templ.Component.
func (c Cell) Render(ctx context.Context, w io.Writer) error { return cell(c).Render(ctx, w) }

// WithNote returns c with small print below it.
func (c Cell) WithNote(note string) Cell {
	c.Note = note
	return c
}

// Exported returns the cell's value for a spreadsheet.
func (c Cell) Exported() string {
	if c.Export != "" {
		return c.Export
	}
	return Plain(c.Text)
}

// Text is a cell of text.
func Text(text string) Cell { return Cell{Text: text} }

// Link is a cell that links to href.
func Link(text, href string) Cell { return Cell{Text: text, Href: href} }

// Tag is a coloured label.
func Tag(tone Tone, text string) Cell { return Cell{Text: text, Tone: tone} }

// ID is a cell with an id, login, phone number or network address.
func ID(text string) Cell { return Cell{Text: text, Code: true} }

// Custom is a cell with any content.
func Custom(content templ.Component) Cell { return Cell{Content: content} }

// MoneyCell shows an amount as Money does. It exports every digit, and shows them on hover if it has rounded.
func MoneyCell(ctx context.Context, amount, currency string) Cell {
	if amount == "" {
		return Cell{}
	}
	c := Cell{Text: Money(ctx, amount, currency), Export: amount, NoWrap: true}
	if exact := Price(ctx, amount, currency); exact != c.Text {
		c.Title = exact
	}
	return c
}

// AmountCell is MoneyCell without the currency's code, for a table that names the currency once.
func AmountCell(ctx context.Context, amount, currency string) Cell {
	c := MoneyCell(ctx, amount, currency)
	c.Text = strings.Replace(c.Text, " "+currency, "", 1)
	return c
}

// TimeCell shows a time in the reader's zone, and exports it in RFC 3339.
func TimeCell(ctx context.Context, t time.Time) Cell {
	if t.IsZero() {
		return Cell{}
	}
	exact := t.In(LocaleOf(ctx).Zone).Format(time.RFC3339)
	return Cell{Text: DateTime(ctx, t), Title: exact, Export: exact, NoWrap: true}
}

// Column describes one column of a table of T.
type Column[T any] struct {
	Title   string
	Cell    func(T) Cell
	Sort    string // makes the head a link that sets the parameter sort to this value, or to "-" and this value
	Numeric bool   // aligned at the end, and exported as a number
	Hide    bool
}

// Grid is a table whose cells are found by the row's number. Code that takes a Grid is compiled once, and not for
// each type of row.
type Grid struct {
	Columns []Column[int]
	Rows    int
}

// GridOf binds rows to the columns that are not hidden.
func GridOf[T any](columns []Column[T], rows []T) Grid {
	g := Grid{Rows: len(rows)}
	for _, c := range columns {
		if !c.Hide {
			cell := func(row int) Cell { return c.Cell(rows[row]) }
			g.Columns = append(g.Columns, Column[int]{Title: c.Title, Cell: cell, Sort: c.Sort, Numeric: c.Numeric})
		}
	}
	return g
}

// Table shows rows in columns. Without rows it shows the text empty, which should say what to do next.
func Table[T any](columns []Column[T], rows []T, empty string) templ.Component {
	return GridOf(columns, rows).Table(empty)
}

// sortState returns the value of aria-sort for a column, and the address that a click on its head opens.
func sortState(ctx context.Context, key string) (state, href string) {
	switch queryOf(ctx).Get("sort") {
	case key:
		return "ascending", Here(ctx, "sort", "-"+key, "after", "")
	case "-" + key:
		return "descending", Here(ctx, "sort", key, "after", "")
	}
	return "none", Here(ctx, "sort", key, "after", "")
}

// Group renders components one after the other. It skips nil.
func Group(parts ...templ.Component) templ.Component {
	parts = slices.DeleteFunc(slices.Clone(parts), func(c templ.Component) bool { return c == nil })
	return templ.Join(parts...) //nolint:forbidigo // no part is nil
}

func markCurrent(ctx context.Context, tabs []NavLink) []NavLink {
	if slices.ContainsFunc(tabs, func(l NavLink) bool { return l.Current }) {
		return tabs
	}
	tabs = slices.Clone(tabs)
	here := visitOf(ctx).url
	for i := range tabs {
		tabs[i].Current = tabs[i].Href == here.EscapedPath()
	}
	return tabs
}
