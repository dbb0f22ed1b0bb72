package testkit

import (
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/database/db"
)

// StartWithFields starts a centre whose customers and services each have a plain and a personal field of their own.
func StartWithFields(t *testing.T) *World {
	w := Start(t)
	for _, field := range []string{`"floor","name":"Floor","of":"customer","kind":"number"`,
		`"word","name":"Code word","of":"customer","kind":"text","personal":true`,
		`"laid","name":"Laid on","of":"service","kind":"date"`,
		`"door","name":"Door code","of":"service","kind":"text","personal":true`} {
		w.Post("/v1/own-fields", `{"key":`+field+`}`, nil)
	}
	return w
}

// IDsAt lists the ids of a list's rows.
func (w *World) IDsAt(path string) string {
	var list api.List[struct{ ID string }]
	w.Get(path, &list)
	return strings.Join(db.Column(list.Items, func(r struct{ ID string }) string { return r.ID }), " ")
}
