package compat

import (
	"cmp"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"
)

// returned lists the JSON types of a function's first result.
func (r *handlerReader) returned(f *frame, name string) (found []string) {
	ast.Inspect(f.body, func(node ast.Node) bool {
		if ret, ok := node.(*ast.ReturnStmt); ok && len(ret.Results) > 0 {
			found = append(found, r.values(f, ret.Results[0], name)...)
		}
		_, nested := node.(*ast.FuncLit)
		return !nested
	})
	return found
}

// values lists the JSON types that an expression may have. If its Go type does not determine them, values looks at
// where the value comes from.
func (r *handlerReader) values(f *frame, e ast.Expr, name string) []string {
	t := r.info.TypeOf(e)
	if tuple, ok := t.(*types.Tuple); ok {
		t = tuple.At(0).Type()
	}
	if t == nil || r.info.Types[e].IsNil() {
		return nil
	}
	m, isMap := t.(*types.Map)
	literal, isLiteral := e.(*ast.CompositeLit)
	switch {
	case isLiteral && isMap && len(literal.Elts) > 0:
		return []string{r.mapLiteral(f, literal, name)}
	case !isAny(t) && (!isMap || !isAny(m.Elem())):
		return []string{r.jsonType(t, name)}
	}
	switch e := e.(type) {
	case *ast.Ident:
		if argument := f.arguments[r.object(e)]; argument != nil {
			return r.values(f.caller, argument, name)
		}
		return r.assigned(f, e, name)
	case *ast.CallExpr:
		if next := r.enter(f, e); next != nil {
			if found := r.returned(next, name); len(found) > 0 {
				return found
			}
		}
		for _, argument := range e.Args { // a function such as store.Read returns what its callback returns
			if callback, ok := argument.(*ast.FuncLit); ok {
				return r.returned(&frame{body: callback.Body, arguments: f.arguments, caller: f.caller}, name)
			}
		}
	}
	return nil
}

// assigned lists the JSON types of what a function assigns to a variable before the given use of it.
func (r *handlerReader) assigned(f *frame, use *ast.Ident, name string) (found []string) {
	ast.Inspect(f.body, func(node ast.Node) bool {
		if a, ok := node.(*ast.AssignStmt); ok && a.End() < use.Pos() {
			for i := range a.Rhs {
				if r.object(a.Lhs[i]) == r.object(use) {
					found = append(found, r.values(f, a.Rhs[i], name)...)
				}
			}
		}
		return true
	})
	return found
}

func (r *handlerReader) mapLiteral(f *frame, literal *ast.CompositeLit, name string) string {
	section := r.facts.Section("@" + name)
	for _, element := range literal.Elts {
		pair := element.(*ast.KeyValueExpr)
		if key := r.constant(pair.Key); key != "" {
			section[key] = cmp.Or(union(append(r.values(f, pair.Value, name+"."+key), section[key])), "any")
		}
	}
	return "@" + name
}

// jsonType returns the type that encoding/json gives a Go type. A struct without a name gets the given one.
func (r *handlerReader) jsonType(t types.Type, name string) string {
	t = types.Unalias(pointee(t))
	has := func(method string) bool { return types.NewMethodSet(types.NewPointer(t)).Lookup(nil, method) != nil }
	switch {
	case isType(t, "time.Time"), has("MarshalText") && !has("MarshalJSON"):
		return "string"
	case has("MarshalJSON") && !isStruct(t): // a struct's own encoding is taken to keep its fields
		return "any"
	}
	if named, ok := t.(*types.Named); ok {
		name = strings.NewReplacer(r.source.module+"/", "", " ", "").Replace(named.String())
		if o := named.Obj(); o.Pkg() != nil && o.Parent() != o.Pkg().Scope() { // two functions may use the same name
			name = r.objectName(o.Name())
		}
	}
	switch u := t.Underlying().(type) {
	case *types.Basic:
		for kind, typ := range map[types.BasicInfo]string{
			types.IsBoolean: "boolean", types.IsInteger: "integer", types.IsFloat: "number", types.IsString: "string",
		} {
			if u.Info()&kind != 0 {
				return typ
			}
		}
	case *types.Slice:
		if types.Identical(u.Elem().Underlying(), types.Typ[types.Byte]) {
			return "string"
		}
		return "[]" + r.jsonType(u.Elem(), name)
	case *types.Array:
		return "[]" + r.jsonType(u.Elem(), name)
	case *types.Map:
		return "{}" + r.jsonType(u.Elem(), name)
	case *types.Struct:
		if _, named := t.(*types.Named); !named || r.facts["@"+name] == nil {
			r.jsonFields(r.facts.Section("@"+name), u, name)
		}
		return "@" + name
	}
	return "any"
}

// jsonFields adds the fields of a struct, and then those of its embedded structs that they do not hide.
func (r *handlerReader) jsonFields(section map[string]string, s *types.Struct, name string) {
	var embedded []*types.Struct
	for i := range s.NumFields() {
		field, tag := s.Field(i), strings.Split(reflect.StructTag(s.Tag(i)).Get("json"), ",")
		key, options := cmp.Or(tag[0], field.Name()), tag[1:]
		if inner, ok := pointee(field.Type()).Underlying().(*types.Struct); ok && field.Embedded() && tag[0] == "" {
			embedded = append(embedded, inner)
			continue
		}
		if !field.Exported() || key == "-" || section[key] != "" {
			continue
		}
		description := "string"
		if !slices.Contains(options, "string") {
			description = r.jsonType(field.Type(), name+"."+key)
		}
		if !slices.Contains(options, "omitempty") && !slices.Contains(options, "omitzero") {
			description += " always"
			if pointee(field.Type()) != field.Type() {
				description += " nullable"
			}
		}
		section[key] = description
	}
	for _, inner := range embedded {
		r.jsonFields(section, inner, name)
	}
}

// pointee returns the type that t points to, or t if it is no pointer.
func pointee(t types.Type) types.Type {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		return p.Elem()
	}
	return t
}
