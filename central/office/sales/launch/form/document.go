package form

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

// Document is a catalog file with one offering, which may have errors.
type Document struct {
	comments []string
	root     *node
}

// node is a scalar, a mapping or a list. Its reading methods accept nil, which is an absent node.
type node struct {
	key   string // in a mapping
	token string // a scalar as the file has it
	kids  []*node
	list  bool
}

// Of returns an offering's document.
func Of(o *tariff.Offering) (*Document, bool) { return parse(string(sheet.Write(o))) }

// Open reads a catalog file that is valid, or that the form wrote. It moves comment lines to the top.
func Open(file string) (*Document, bool) {
	if d, ok := parse(file); ok && d.String() == file && !valid(file) {
		return d, true
	}
	list, err := sheet.Read("draft", []byte(file), nil)
	if err != nil || len(list) != 1 {
		return nil, false
	}
	d, ok := Of(&list[0])
	for line := range strings.Lines(file) {
		if line = strings.TrimSpace(line); ok && comment.MatchString(line) {
			d.comments = append(d.comments, line)
		}
	}
	return d, ok
}

func valid(file string) bool {
	_, err := sheet.Read("draft", []byte(file), nil)
	return err == nil
}

const (
	maxDepth  = 8
	lineWidth = 108
	scalar    = `"(?:[^"\\]|\\.)*"|[\pL\pN+-](?:[\pL\pN_/.%+-]|[ :][\pL\pN_/.%+-])*`
)

var (
	comment    = regexp.MustCompile(`^#[^\p{C}\p{Zl}\p{Zp}]*$`)
	fieldLine  = regexp.MustCompile(`^([a-z_]+):(?: (\[.*|` + scalar + `))?$`)
	listMember = regexp.MustCompile(`^(` + scalar + `)(?:, |$)`)
)

// parse reads the layout that sheet.Write and String produce, and no other YAML.
func parse(file string) (*Document, bool) {
	d, lines := &Document{}, strings.Split(strings.TrimSuffix(file, "\n"), "\n")
	for len(lines) > 0 && comment.MatchString(lines[0]) {
		d.comments, lines = append(d.comments, lines[0]), lines[1:]
	}
	d.root = parseMapping(lines, 0)
	return d, d.root != nil
}

// indented returns the first lines that are indented, without their indentation, and the others.
func indented(lines []string) (body, rest []string) {
	for ; len(lines) > 0 && strings.HasPrefix(lines[0], "  "); lines = lines[1:] {
		body = append(body, lines[0][2:])
	}
	return body, lines
}

// parseMapping returns nil for lines that it cannot read, and so do the other parsers.
func parseMapping(lines []string, depth int) *node {
	out := &node{}
	if len(lines) == 1 && lines[0] == "{}" {
		return out
	}
	for len(lines) > 0 {
		m := fieldLine.FindStringSubmatch(lines[0])
		if m == nil || depth > maxDepth {
			return nil
		}
		var body []string
		var n *node
		switch body, lines = indented(lines[1:]); {
		case strings.HasPrefix(m[2], "["):
			n = parseScalars(strings.Join(append([]string{m[2]}, body...), " "))
		case m[2] != "" && len(body) == 0:
			n = &node{token: m[2]}
		case m[2] != "" || len(body) == 0:
		case strings.HasPrefix(body[0], "- "):
			n = parseItems(body, depth)
		default:
			n = parseMapping(body, depth+1)
		}
		if n == nil {
			return nil
		}
		n.key, out.kids = m[1], append(out.kids, n)
	}
	return out
}

func parseItems(lines []string, depth int) *node {
	out := &node{list: true}
	for len(lines) > 0 {
		first, ok := strings.CutPrefix(lines[0], "- ")
		body, rest := indented(lines[1:])
		item := parseMapping(append([]string{first}, body...), depth+1)
		if !ok || item == nil {
			return nil
		}
		out.kids, lines = append(out.kids, item), rest
	}
	return out
}

func parseScalars(text string) *node {
	out := &node{list: true}
	text, ok := strings.CutSuffix(text[1:], "]")
	for ok && text != "" {
		m := listMember.FindStringSubmatch(text)
		if m == nil {
			return nil
		}
		out.kids, text = append(out.kids, &node{token: m[1]}), text[len(m[0]):]
	}
	if !ok {
		return nil
	}
	return out
}

// String returns the catalog file.
func (d *Document) String() string {
	return strings.Join(slices.Concat(d.comments, d.root.lines()), "\n") + "\n"
}

func (n *node) lines() (out []string) {
	nested := func(inner *node, first, rest string) {
		for _, line := range inner.lines() {
			out, first = append(out, first+line), rest
		}
	}
	for _, k := range n.kids {
		switch {
		case k.token != "":
			out = append(out, k.key+": "+k.token)
		case !k.list:
			out = append(out, k.key+":")
			nested(k, "  ", "  ")
		case len(k.kids) == 0 || k.kids[0].token != "":
			out = append(out, k.scalarLines()...)
		default:
			out = append(out, k.key+":")
			for _, item := range k.kids {
				nested(item, "  - ", "    ")
			}
		}
	}
	if len(out) == 0 {
		return []string{"{}"}
	}
	return out
}

func (n *node) scalarLines() (out []string) {
	line := n.key + ": ["
	for i, item := range n.kids {
		switch {
		case i == 0:
			line += item.token
		case len(line)+len(item.token) > lineWidth:
			out, line = append(out, line+","), "  "+item.token
		default:
			line += ", " + item.token
		}
	}
	return append(out, line+"]")
}

// get follows keys that are joined by dots. The empty path is the node itself.
func (n *node) get(path string) *node {
	if n == nil || path == "" {
		return n
	}
	key, rest, _ := strings.Cut(path, ".")
	for _, k := range n.kids {
		if k.key == key {
			return k.get(rest)
		}
	}
	return nil
}

func (n *node) text(path string) string {
	if n = n.get(path); n == nil {
		return ""
	}
	if text, err := strconv.Unquote(n.token); err == nil {
		return text
	}
	return n.token
}

func (n *node) items(path string) []*node {
	if n = n.get(path); n == nil || !n.list {
		return nil
	}
	return n.kids
}

func (n *node) texts(path string) (out []string) {
	for _, item := range n.items(path) {
		out = append(out, item.text(""))
	}
	return out
}

// put sets the node at a path. An empty value removes it, and the mappings that this leaves empty.
func (n *node) put(path string, value *node) {
	key, rest, nested := strings.Cut(path, ".")
	i := slices.IndexFunc(n.kids, func(k *node) bool { return k.key == key })
	if nested {
		inner := &node{}
		if i >= 0 && n.kids[i].token == "" && !n.kids[i].list {
			inner = n.kids[i]
		}
		inner.put(rest, value)
		value = inner
	}
	switch value.key = key; {
	case value.token == "" && len(value.kids) == 0:
		n.kids = slices.DeleteFunc(n.kids, func(k *node) bool { return k.key == key })
	case i >= 0:
		n.kids[i] = value
	default:
		n.kids = append(n.kids, value)
	}
}

func (n *node) set(path, token string) { n.put(path, &node{token: token}) }

func (n *node) setTexts(path string, texts ...string) {
	list := &node{list: true}
	for _, text := range texts {
		list.kids = append(list.kids, &node{token: sheet.Scalar(text)})
	}
	n.put(path, list)
}

// add appends a mapping to a list. Its fields come as path, token, path, token.
func (n *node) add(path string, pairs ...string) *node {
	item := &node{}
	for i := 0; i+1 < len(pairs); i += 2 {
		item.set(pairs[i], pairs[i+1])
	}
	mappings := slices.DeleteFunc(slices.Clone(n.items(path)), func(x *node) bool { return x.token != "" })
	n.put(path, &node{list: true, kids: append(mappings, item)})
	return item
}

// drop removes the items of a list that match.
func (n *node) drop(path string, match func(*node) bool) {
	if slices.ContainsFunc(n.items(path), match) {
		n.put(path, &node{list: true, kids: slices.DeleteFunc(slices.Clone(n.items(path)), match)})
	}
}

func same(item *node) func(*node) bool { return func(n *node) bool { return n == item } }

func having(path, text string) func(*node) bool {
	return func(n *node) bool { return n.text(path) == text }
}

// find returns the first item of a list that matches, or nil.
func (n *node) find(path string, match func(*node) bool) *node {
	if i := slices.IndexFunc(n.items(path), match); i >= 0 {
		return n.items(path)[i]
	}
	return nil
}

// walk visits the scalars and the lists of scalars, with paths such as usage[0].unit.
func (n *node) walk(path string, visit func(path string, n *node)) {
	if n.token != "" || n.list && len(n.kids) > 0 && n.kids[0].token != "" {
		visit(path, n)
		return
	}
	for i, k := range n.kids {
		if n.list {
			k.walk(path+"["+strconv.Itoa(i)+"]", visit)
		} else {
			k.walk(strings.TrimPrefix(path+"."+k.key, "."), visit)
		}
	}
}

// Start returns when the offering starts, as a date input shows it.
func (d *Document) Start() string { return d.date().show(d.root.text("valid_from")) }

// SetStart sets when the offering starts. An empty day means at once.
func (d *Document) SetStart(day string) { d.root.set("valid_from", d.date().token(day)) }
