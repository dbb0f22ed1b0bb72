package changes

import (
	"strings"

	"meridian/central/base/fault"
)

func conflict(message, remedy string) error {
	return fault.New(fault.Conflict, "", "", message, remedy)
}

func require(faults *fault.Collector, field string, filled bool) {
	faults.Need(filled, field, "", "this field is required", "fill it in")
}

// collect keeps a fault, so that a form shows all at once. It returns any other error.
func collect(faults *fault.Collector, err error) error {
	if len(fault.List(err)) == 0 {
		return err
	}
	faults.Add(err)
	return nil
}

// renamed makes another package's faults name this package's fields. The pairs are old, new.
func renamed(err error, pairs ...string) error {
	for _, f := range fault.List(err) {
		f.Field = strings.NewReplacer(pairs...).Replace(f.Field)
	}
	return err
}
