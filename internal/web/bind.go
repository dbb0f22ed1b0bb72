package web

import (
	"cmp"
	"context"
	"reflect"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/invariant"
)

// Bind returns the request in, a struct, with its fields read from the form's fields of the same JSON name.
// A field that in already has keeps its value, whatever was submitted. So does a field that the form lacks: a pointer
// stays nil, also for a checkbox that is not ticked. A malformed number or date becomes an error of the form.
//
//	string                 Get; Decimal with the tag form:"decimal"; as typed with form:"raw"
//	bool                   Checked
//	integers               Decimal; an empty field is zero, or nil for a pointer
//	[]string               List
//	time.Time              Time; an empty field is zero, or nil for a pointer
//	a struct               its fields, named "address.city", or "city" if it is embedded
//
// The tag form:"-" leaves a field out, and so does any other type.
func Bind[T any](ctx context.Context, f *Form, in T) T {
	f.bind(ctx, &in)
	return in
}

func (f *Form) bind(ctx context.Context, in any) {
	eachField(reflect.ValueOf(in).Elem(), "", func(name, tag string, field reflect.Value) {
		if !f.Values.Has(name) || !field.IsZero() {
			return
		}
		if field.Kind() != reflect.Pointer {
			f.read(ctx, name, tag, field)
		} else if p := reflect.New(field.Type().Elem()); f.read(ctx, name, tag, p.Elem()) {
			field.Set(p)
		}
	})
}

// Fill is the reverse of Bind: it gives the form the values of a struct, or of a pointer to one.
// Instants are left out, because only the page knows whether it shows a date or a time.
func (f *Form) Fill(from any) {
	eachField(reflect.Indirect(reflect.ValueOf(from)), "", func(name, _ string, field reflect.Value) {
		switch v := reflect.Indirect(field); {
		case !v.IsValid():
		case v.Kind() == reflect.String:
			f.Set(name, v.String())
		case v.Kind() == reflect.Bool:
			f.Set(name, strconv.FormatBool(v.Bool()))
		case v.CanInt():
			f.Set(name, strconv.FormatInt(v.Int(), 10))
		case v.CanUint():
			f.Set(name, strconv.FormatUint(v.Uint(), 10))
		case isTexts(v.Type()):
			texts := make([]string, v.Len())
			for i := range texts {
				texts[i] = v.Index(i).String()
			}
			f.Set(name, texts...)
		}
	})
}

// eachField visits the fields of a struct by their names in a form.
func eachField(v reflect.Value, prefix string, visit func(name, tag string, field reflect.Value)) {
	invariant.Check(v.Kind() == reflect.Struct, "a form is bound to a struct, not to %s", v.Kind())
	for field, value := range v.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		tag := field.Tag.Get("form")
		nested := value.Kind() == reflect.Struct && value.Type() != reflect.TypeFor[time.Time]()
		switch {
		case name == "-" || tag == "-":
		case nested && field.Anonymous && name == "":
			eachField(value, prefix, visit)
		case !field.IsExported():
		case nested:
			eachField(value, prefix+cmp.Or(name, field.Name)+".", visit)
		default:
			visit(prefix+cmp.Or(name, field.Name), tag, value)
		}
	}
}

// read sets v from a field, and reports whether the field gave a value.
func (f *Form) read(ctx context.Context, name, tag string, v reflect.Value) bool {
	switch {
	case v.Kind() == reflect.String && tag == "decimal":
		v.SetString(f.Decimal(name))
	case v.Kind() == reflect.String && tag == "raw":
		v.SetString(f.Values.Get(name))
	case v.Kind() == reflect.String:
		v.SetString(f.Get(name))
	case v.Kind() == reflect.Bool:
		v.SetBool(f.Checked(name))
	case isTexts(v.Type()):
		texts := f.List(name)
		v.Set(reflect.MakeSlice(v.Type(), len(texts), len(texts)))
		for i, text := range texts {
			v.Index(i).SetString(text)
		}
	case f.Get(name) == "":
		return false
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(f.Time(ctx, name)))
	case v.CanInt() || v.CanUint():
		if !setInteger(v, f.Decimal(name)) {
			f.Fail(name, T(ctx, "Enter a whole number."))
		}
	default:
		return false
	}
	return true
}

func setInteger(v reflect.Value, text string) bool {
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case err == nil && v.CanInt() && !v.OverflowInt(n):
		v.SetInt(n)
	case err == nil && v.CanUint() && n >= 0 && !v.OverflowUint(uint64(n)):
		v.SetUint(uint64(n))
	default:
		return false
	}
	return true
}

func isTexts(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.String
}
