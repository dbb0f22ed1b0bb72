package reports

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/ownfields"
	"meridian/internal/web"
)

// A label is a dimension that depends on the installation: the town, or an own field that is not personal.

const fieldPrefix = "field_"

// fieldDimension also makes the name safe in a statement's text.
var fieldDimension = regexp.MustCompile(`^` + fieldPrefix + `[a-z0-9_]{1,40}$`)

func isLabel(name string) bool { return name == "town" || fieldDimension.MatchString(name) }

func isDimension(name string) bool { return dimensionTitles()[name] != "" || isLabel(name) }

// labels lists those by which the plan groups or filters.
func (p *plan) labels() []string {
	all := slices.AppendSeq(slices.Clone(p.keys), maps.Keys(p.filters))
	return slices.DeleteFunc(all, func(name string) bool { return !isLabel(name) })
}

// needsCustomers reports whether sums over many customers cannot answer the plan.
func (p *plan) needsCustomers() bool { return p.byCustomer() || len(p.labels()) > 0 }

// addFieldFilters adds the filters of ReportQuery.Fields under the names of their dimensions.
func addFieldFilters(to map[string]string, text string) error {
	wrong := fault.Bad("fields", text, "not a list of own fields and their values", "write it as floor=3&port=7")
	fields, err := url.ParseQuery(text)
	if err != nil {
		return wrong
	}
	for key, values := range fields {
		value := values[0]
		readable := value != "" && utf8.ValidString(value) && !strings.ContainsRune(value, 0)
		if !isLabel(fieldPrefix+key) || len(values) > 1 || !readable {
			return wrong
		}
		to[fieldPrefix+key] = value
	}
	return nil
}

// label returns a label's expression, and the join that it needs.
func (f fact) label(name string) (sql, join string) {
	customer, join := f.dimension("customer")
	value := `SELECT z.town FROM published.customer_labels AS z WHERE z.customer = ` + customer
	if key, isField := strings.CutPrefix(name, fieldPrefix); isField {
		value = `SELECT z.value FROM published.own_values AS z WHERE z.customer = ` + customer + `
			AND z.key = '` + key + `' AND z.subscription IN ('', ` + cmp.Or(f.columns["subscription"], `''`) + `)`
	}
	return `coalesce((` + value + `), '')`, join
}

// knownLabels are those of the installation.
type knownLabels struct {
	towns  bool
	fields ownfields.List
}

func readLabels(ctx context.Context, tx store.Tx) (k knownLabels, err error) {
	k.towns, err = db.Value[bool](ctx, tx, "find a town",
		`SELECT EXISTS (SELECT 1 FROM published.customer_labels WHERE customer > '' AND town IS NOT NULL)`)
	if err != nil {
		return k, err
	}
	k.fields, err = ownfields.Load(ctx, tx)
	return k, err
}

// of lists a report's labels. A service's field needs a report that knows services.
func (k knownLabels) of(d *definition) (names []string) {
	if k.towns {
		names = append(names, "town")
	}
	ofServices := slices.Contains(d.allDimensions(), "offering")
	for _, f := range k.fields {
		if !f.Personal && (f.Of == ownfields.Customer || ofServices) {
			names = append(names, fieldPrefix+f.Key)
		}
	}
	return names
}

// checkLabels refuses the labels that the report does not have.
func (p *plan) checkLabels(ctx context.Context, tx store.Tx) error {
	if len(p.labels()) == 0 {
		return nil
	}
	known, err := readLabels(ctx, tx)
	if err != nil {
		return err
	}
	for _, name := range p.labels() {
		switch {
		case slices.Contains(known.of(&p.definition), name):
		case name == "town":
			return fault.Bad("by", name, "reports have no towns", "switch towns on in the settings for analysis")
		default:
			return fault.Bad("by", name, "this report has no such own field", "use one from the list of reports")
		}
	}
	return nil
}

// dimensionTitle names a dimension in the reader's language.
func dimensionTitle(ctx context.Context, fields ownfields.List, name string) string {
	key, isField := strings.CutPrefix(name, fieldPrefix)
	if !isField {
		return web.T(ctx, cmp.Or(dimensionTitles()[name], web.Mark("Total")))
	}
	if f := fields.Find(key); f != nil {
		return f.Label(ctx)
	}
	return key
}
