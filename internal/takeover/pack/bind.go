package pack

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Bind returns the field of row that each of the named columns fills: a pointer, or an OwnField. It refuses a column
// that is unknown, repeated or missing.
func Bind[T Row](row *T, names []string) ([]any, error) {
	t := tableOf[T]()
	fields, own := t.fields(reflect.ValueOf(row).Elem()), ownFieldsOf(row)
	bound := make([]any, len(names))
	for i, name := range names {
		switch at := slices.Index(t.header(), name); {
		case slices.Index(names, name) < i:
			return nil, fmt.Errorf("the column %q comes twice: remove or rename one", name)
		case at >= 0:
			bound[i] = fields[at]
		case own != nil && OwnKey(name) != "":
			bound[i] = OwnField{own, OwnKey(name)}
		default:
			return nil, fmt.Errorf("the column %q is unknown: name it one of %s", name, strings.Join(t.header(), ", "))
		}
	}
	for _, c := range t.columns {
		if t.needs(c) && !slices.Contains(names, c.name) {
			return nil, fmt.Errorf("the column %q is missing: add it", c.name)
		}
	}
	return bound, nil
}

// needs reports whether a mapping or a query must supply a column. Some of these may have empty cells.
func (t *table) needs(c column) bool {
	switch t.name {
	case "branch": // flags supply it
		return false
	case "problems":
		return c.required
	}
	return c.required || c.name == "amount" || c.name == "total" || c.name == "account"
}
