package records

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

// A personal field that the table lacks would be shown unmasked, and lost in a merge.
func TestTheTableHasEveryPersonalField(t *testing.T) {
	table := recordFields(&Record{Personal: Personal{OwnPersonal: map[string]string{"pin": "1"}}})
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Personal]()) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "personal_fields" {
			name = "fields.pin"
		}
		if !slices.ContainsFunc(table, func(f recordField) bool {
			return f.name == name && f.mask != nil && f.merge != nil
		}) {
			t.Errorf("builtInFields does not say how %s is masked and merged", name)
		}
	}
}
