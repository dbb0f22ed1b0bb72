// Package ownfields defines the fields that an operator adds to customers and services, and checks their values.
// Package customers stores the values. See docs/office/own-fields.md.
package ownfields

import (
	"cmp"
	"context"
	"regexp"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// What a field belongs to.
const (
	Customer = "customer"
	Service  = "service"
)

// Kinds of fields.
const (
	Text   = "text"
	Number = "number"
	Date   = "date"
	Choice = "choice"
)

const (
	// Route lists and saves the definitions.
	Route = "/v1/own-fields"
	// Prefix and a key name a field in forms, in errors and in the header of an imported file.
	Prefix = "fields."

	maxFields = 50
	maxText   = 200 // characters
)

// OwnField is the definition of a field.
type OwnField struct {
	Key      string              `doc:"Its permanent name in the API and in files, such as floor." json:"key" maxLength:"40"`
	Of       string              `enum:"customer,service" json:"of"`
	Kind     string              `enum:"text,number,date,choice" json:"kind"`
	Name     string              `json:"name" maxLength:"60"`
	Names    tariff.Translations `doc:"The name in each language." json:"names,omitzero"`
	Choices  []string            `json:"choices,omitempty" maxItems:"200"`
	Personal bool                `doc:"Its values are sealed and masked." json:"personal,omitempty"`
	Retired  bool                `doc:"It takes no new values. The stored ones stay." json:"retired,omitempty"`
}

// Label is the name in the reader's language.
func (f *OwnField) Label(ctx context.Context) string {
	return cmp.Or(f.Names.In(web.LocaleOf(ctx).Language), f.Name)
}

// List is definitions in the order in which they were added.
type List []OwnField

// Find returns nil for an unknown key.
func (l List) Find(key string) *OwnField {
	if i := slices.IndexFunc(l, func(f OwnField) bool { return f.Key == key }); i >= 0 {
		return &l[i]
	}
	return nil
}

// Of returns the fields of customers or of services.
func (l List) Of(owner string) List {
	return slices.DeleteFunc(slices.Clone(l), func(f OwnField) bool { return f.Of != owner })
}

func row() settings.Row {
	return settings.Row{Table: "own_fields", Column: "body", Key: settings.Key{"id": "all"}}
}

// Load reads the definitions.
func Load(ctx context.Context, tx store.Tx) (List, error) {
	return settings.Load(ctx, tx, row(), List{})
}

// Register adds the routes.
func Register(env *feature.Env) {
	list := api.Op{Path: Route, ID: "list-own-fields", Summary: "List the operator's own fields", Tag: "Customers",
		Permission: access.CustomersRead, Or: []access.Permission{access.SalesConfigure, access.CustomersImport},
		Scope: api.Shared}
	readtx.Get(env, list, readtx.Plain(func(ctx context.Context, tx store.Tx) (api.List[OwnField], error) {
		all, err := Load(ctx, tx)
		return api.List[OwnField]{Items: all}, err
	}))
	api.Post(env.API, api.Op{Path: Route, ID: "save-own-field", Summary: "Add or change an own field", Tag: "Customers",
		Permission: access.SalesConfigure, Scope: api.National}, save)
}

var keyForm = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)

func save(ctx context.Context, tx store.Tx, call *api.Call, in OwnField) (OwnField, error) {
	all, err := Load(ctx, tx)
	if err != nil {
		return in, err
	}
	var c fault.Collector
	c.Need(keyForm.MatchString(in.Key), "key", in.Key, "this is not a key",
		"use small Latin letters, digits and _, such as floor")
	in.Name = line(&c, "name", in.Name)
	in.Names = tariff.Translations{EN: line(&c, "names.en", in.Names.EN), RU: line(&c, "names.ru", in.Names.RU),
		AR: line(&c, "names.ar", in.Names.AR)}
	c.Need(in.Name != "", "name", "", "this field is required", "fill it in")
	in.Choices = db.Column(in.Choices, func(choice string) string { return line(&c, "choices", choice) })
	in.Choices = slices.DeleteFunc(in.Choices, func(choice string) bool { return choice == "" })
	c.Need((in.Kind == Choice) == (len(in.Choices) > 0), "choices", "", "a choice needs a list, and other kinds take none",
		"correct the kind or the list")
	if old := all.Find(in.Key); old == nil {
		c.Need(len(all) < maxFields, "key", in.Key, "there are 50 fields already", "use one of them")
		all = append(all, in)
	} else {
		c.Need(old.Of == in.Of && old.Kind == in.Kind && old.Personal == in.Personal, "key", in.Key,
			"a field with this key exists, and its owner, kind and sealing cannot change", "use another key")
		call.Before, *old = *old, in
	}
	if err := c.Err(); err != nil {
		return in, err
	}
	call.Object = "own-field/" + in.Key
	return in, settings.Save(ctx, tx, row(), all)
}
