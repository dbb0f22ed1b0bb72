package flowrule

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"strings"

	"golang.org/x/text/unicode/norm"

	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
)

// maxProblems bounds the problems that ReadFile reports.
const maxProblems = 20

var className = regexp.MustCompile(`^[\p{L}\p{N}]([\p{L}\p{N} ._-]{0,38}[\p{L}\p{N}])?$`)

// ValidClass reports whether a text can be the name of a class.
func ValidClass(name string) bool { return className.MatchString(name) }

// ClassRemedy says how a class is written.
const ClassRemedy = "write the name of a service of the plans, such as peering"

// Builder collects the rows of a table.
type Builder struct {
	Classes map[string][]string
	seen    map[netip.Prefix]string
}

// Add adds a row. A row that repeats an earlier one is left out. The problem has neither file nor line.
func (b *Builder) Add(prefix, class string) *tabular.Error {
	if b.Classes == nil {
		b.Classes, b.seen = map[string][]string{}, map[netip.Prefix]string{}
	}
	bad := func(column, value, what, remedy string) *tabular.Error {
		return &tabular.Error{Column: column, Value: fmt.Sprintf("%.64s", value), What: what, Remedy: remedy}
	}
	p, err := ParsePrefix(prefix)
	switch earlier, twice := b.seen[p]; {
	case err != nil:
		return bad("prefix", prefix, err.Error(), PrefixRemedy)
	case !ValidClass(class):
		return bad("class", class, "is not the name of a class", ClassRemedy)
	case b.Classes[class] == nil && b.spelled(class) != "":
		return bad("class", class, "is written "+b.spelled(class)+" in an earlier row", "write it everywhere exactly as the plans name the service")
	case twice && earlier != class:
		return bad("prefix", prefix, "has the class "+earlier+" in an earlier row", "give each prefix one class")
	case twice:
		return nil
	case len(b.seen) == MaxPrefixes:
		return bad("prefix", prefix, fmt.Sprintf("is one more than the limit of %d", MaxPrefixes),
			"join neighbours, and leave out the prefixes of the default class")
	case b.Classes[class] == nil && len(b.Classes) == MaxClasses:
		return bad("class", class, fmt.Sprintf("is one more than the limit of %d classes", MaxClasses), "use fewer")
	}
	b.seen[p], b.Classes[class] = class, append(b.Classes[class], p.String())
	return nil
}

// spelled returns an earlier class that differs from a name only in the case or width of its letters, or "".
func (b *Builder) spelled(name string) string {
	for class := range b.Classes {
		if strings.EqualFold(norm.NFKC.String(class), norm.NFKC.String(name)) {
			return class
		}
	}
	return ""
}

// ReadFile reads a table with the columns prefix and class, or lines with these two and no header. Problems with the
// file are of type *tabular.Error, joined.
func ReadFile(ctx context.Context, name string, data []byte, o tabular.Options) (classes map[string][]string, warnings []*tabular.Error, err error) {
	var b Builder
	var problems []error
	add := func(line int, prefix, class string) {
		if p := b.Add(prefix, class); p != nil {
			p.File, p.Line = name, line
			problems = append(problems, p)
		}
	}
	if lines := plainLines(data, o.Encoding); lines != nil {
		for i := 0; i < len(lines) && len(problems) < maxProblems; i++ {
			if prefix, class := cutLine(lines[i]); prefix+class != "" {
				add(i+1, prefix, class)
			}
		}
		return b.Classes, nil, errors.Join(problems...)
	}
	r, err := tabular.Open(ctx, name, bytes.NewReader(data), tabular.Schema{Comments: true, Columns: []tabular.Column{
		{Name: "prefix", Required: true, Aliases: []string{"network", "cidr", "subnet", "префикс", "сеть", "подсеть", "البادئة", "الشبكة"}},
		{Name: "class", Required: true, Aliases: []string{"traffic class", "service", "класс", "класс трафика", "الفئة"}},
	}}, o)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = r.Close() }() // it only removes temporary files
	for row, err := range r.Rows() {
		switch {
		case err != nil:
			problems = append(problems, err)
		case row.Err != nil:
			problems = append(problems, row.Err)
		default:
			add(row.Line, row.Text("prefix"), row.Text("class"))
		}
		if len(problems) >= maxProblems {
			break
		}
	}
	return b.Classes, r.Warnings(), errors.Join(problems...)
}

// plainLines returns the lines of a text that begins with something like an address, and so has no header.
func plainLines(data []byte, encoding string) []string {
	named, err := charset.Named(encoding)
	text, invalid := named.Decode(data)
	if err != nil || invalid != nil { // reading it as a table reports either
		return nil
	}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
	for _, line := range lines {
		if prefix, class := cutLine(line); prefix+class != "" {
			if !likeAddress.MatchString(prefix) {
				return nil
			}
			return lines
		}
	}
	return nil
}

var likeAddress = regexp.MustCompile(`^(\d+\.\d+\.\d+\.\d+|[0-9A-Fa-f:]*::[0-9A-Fa-f:]*|[0-9A-Fa-f.:]+/\d+)$`)

// cutLine divides a line at its first separator. A comment, and cells behind the class, are dropped.
func cutLine(line string) (prefix, class string) {
	line, _, _ = strings.Cut(line, "#")
	cells := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(",;\t|", r) })
	if len(cells) == 0 {
		return "", ""
	}
	clean := func(cell string) string { return tabular.Clean(strings.Trim(tabular.Clean(cell), `"`)) }
	if prefix, class, _ = strings.Cut(clean(cells[0]), " "); class == "" && len(cells) > 1 {
		class = cells[1]
	}
	return prefix, clean(class)
}
