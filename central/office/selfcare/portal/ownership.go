package portal

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/invariant"
)

// maxIDs bounds the owned ids of one request.
const maxIDs = 100

// NotYours is the message of the refusal of an id that is unknown or another customer's.
const NotYours = "you have nothing with this id"

// OwnerFunc returns the customer whom an object belongs to. For an unknown id it returns "" or store.ErrNotFound.
type OwnerFunc func(ctx context.Context, tx store.Tx, id string) (customer string, err error)

// Kind adds a kind of id. A request's field with the tag own:"name" must then name an object of the customer or of
// one of their branches. With own:"name,optional" it may also be empty. own:"-" marks an id that nobody owns.
func (p *Portal) Kind(name string, owner OwnerFunc) {
	invariant.Check(p.kinds[name] == nil, "the kind %s exists", name)
	p.kinds[name] = owner
}

// KindSQL is Kind with a statement that selects the customer of the id $1.
func (p *Portal) KindSQL(name, sql string) {
	p.Kind(name, func(ctx context.Context, tx store.Tx, id string) (string, error) {
		return db.Value[string](ctx, tx, "find the owner of the "+name, sql, id)
	})
}

func (p *Portal) builtInKinds() {
	p.KindSQL("customer", `SELECT id FROM published.customers WHERE id = $1`)
	p.KindSQL("account", `SELECT customer FROM published.accounts WHERE id = $1`)
	p.KindSQL("invoice", `SELECT customer FROM published.invoices WHERE id = $1 AND state <> 'draft'`)
	for _, kind := range []string{"subscription", "payment", "order"} {
		p.KindSQL(kind, `SELECT a.customer FROM `+kind+`s AS x JOIN published.accounts AS a ON a.id = x.account WHERE x.id = $1`)
	}
	p.Kind("entry", func(ctx context.Context, tx store.Tx, id string) (string, error) {
		account, err := p.env.Core.Explain.AccountTx(ctx, tx, id)
		if err != nil {
			return "", err
		}
		return p.kinds["account"](ctx, tx, account)
	})
}

// FieldName returns the name of a request's field in the path, the query or the body.
func FieldName(f reflect.StructField) string {
	key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return cmp.Or(f.Tag.Get("path"), f.Tag.Get("query"), key, strings.ToLower(f.Name))
}

func element(t reflect.Type) reflect.Type {
	for slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map}, t.Kind()) {
		t = t.Elem()
	}
	return t
}

// checkTags panics if a field looks like an id and does not say whose it is. It reports whether t has an owned id.
func (p *Portal) checkTags(path string, t reflect.Type) (owns bool) {
	if t = element(t); t.Kind() != reflect.Struct {
		return false
	}
	for f := range t.Fields() {
		name, text := strings.TrimSuffix(FieldName(f), "s"), element(f.Type).Kind() == reflect.String
		switch kind := strings.TrimSuffix(f.Tag.Get("own"), ",optional"); {
		case kind == "-", !f.IsExported() && !f.Anonymous:
		case kind != "":
			invariant.Check(p.kinds[kind] != nil && text, "%s: the field %s must be text of a registered kind", path, f.Name)
			owns = true
		default:
			isID := f.Tag.Get("path") != "" || name == "id" || strings.HasSuffix(name, "_id") || text && p.kinds[name] != nil
			invariant.Check(!isID, "%s: the field %s needs the tag own", path, f.Name)
			owns = p.checkTags(path, f.Type) || owns
		}
	}
	return owns
}

// ownedID is a value of a field with the tag own.
type ownedID struct{ field, kind, id string }

// ownedIDs walks a decoded request, so it sees exactly what the handler will. f is the field that holds v.
func ownedIDs(v reflect.Value, f reflect.StructField) (out []ownedID) {
	kind, optional := strings.CutSuffix(f.Tag.Get("own"), ",optional")
	if kind == "-" || kind == "" && element(v.Type()).Kind() != reflect.Struct {
		return nil
	}
	switch v.Kind() {
	case reflect.String:
		if v.String() != "" || f.Type.Kind() == reflect.Slice {
			out = []ownedID{{FieldName(f), kind, v.String()}}
		}
	case reflect.Pointer:
		if !v.IsNil() {
			out = ownedIDs(v.Elem(), f)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() || field.Anonymous {
				out = append(out, ownedIDs(value, field)...)
			}
		}
	default:
		for _, item := range v.Seq2() {
			out = append(out, ownedIDs(item, f)...)
		}
	}
	if len(out) == 0 && kind != "" && !optional { // a staff route may take an empty id for "everybody's"
		return []ownedID{{FieldName(f), kind, ""}}
	}
	return out
}

// checkOwner refuses a request that names an object which none of the units owns.
func (p *Portal) checkOwner(ctx context.Context, units []string, request any) error {
	ids := ownedIDs(reflect.ValueOf(request), reflect.StructField{})
	if len(ids) == 0 {
		return nil
	}
	if len(ids) > maxIDs {
		return fault.Bad(ids[maxIDs].field, "", "the list is too long", "give at most 100 ids")
	}
	return p.env.DB.View(ctx, "portal.owner", func(ctx context.Context, tx store.Tx) error {
		for _, x := range ids {
			if x.id == "" {
				return fault.Bad(x.field, "", "this field is required", "fill it in")
			}
			owner, err := p.kinds[x.kind](ctx, tx, x.id)
			if err != nil && !errors.Is(err, store.ErrNotFound) && !fault.Is(err, fault.NotFound) {
				return err
			}
			if err != nil || !slices.Contains(units, owner) {
				return fault.New(fault.NotFound, x.field, "", NotYours, "check the link")
			}
		}
		return nil
	})
}
