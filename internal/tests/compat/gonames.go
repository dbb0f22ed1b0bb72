package compat

import (
	"crypto/sha256"
	"fmt"
	"go/types"
	"slices"
	"strconv"
	"strings"
)

// GoNames describes the exported names of every package that another module can import. A package has a section of
// its names. Each of the module's types that they lead to has a section of its members, even if the type is
// unexported or internal.
func (s *Source) GoNames() Facts {
	d := describer{Source: s, facts: Facts{}}
	for _, folder := range s.public {
		pkg := s.packages[s.module+"/"+folder]
		for _, name := range pkg.Scope().Names() {
			if object := pkg.Scope().Lookup(name); object.Exported() {
				d.facts.Section(folder)[name] = d.object(object)
			}
		}
	}
	return d.facts
}

func isInternal(path string) bool { return slices.Contains(strings.Split(path, "/"), "internal") }

// Members of a type's section that are not Go names.
const (
	keyUnderlying  = "(is)"
	keyComparable  = "(comparable)"
	keyToImplement = "(to implement)"
	keyImplements  = "(implements) "
)

type describer struct {
	*Source
	facts Facts
}

func (d describer) object(object types.Object) string {
	switch o := object.(type) {
	case *types.Const:
		value := o.Val().ExactString()
		if len(value) > 80 {
			value = fmt.Sprintf("sha256 %.8x", sha256.Sum256([]byte(value)))
		}
		return "const " + d.text(o.Type()) + " = " + value
	case *types.Var:
		return "var " + d.text(o.Type())
	case *types.TypeName:
		target := d.text(o.Type())
		if !o.IsAlias() {
			return "type"
		}
		// The target has no section if it is another module's type or an instance of a generic one.
		if named, ok := types.Unalias(o.Type()).(*types.Named); ok && d.facts[target] == nil {
			d.members(d.name(o), named)
		}
		return "alias " + target
	}
	return d.text(object.Type())
}

func (d describer) name(o types.Object) string {
	if o.Pkg() == nil {
		return o.Name()
	}
	return d.relative(o.Pkg().Path()) + "." + o.Name()
}

// members adds the section of a named type.
func (d describer) members(name string, t *types.Named) {
	section := d.facts.Section(name)
	var underlying string
	switch u := t.Underlying().(type) {
	case *types.Struct:
		underlying = "struct"
		if types.Comparable(t) {
			section[keyComparable] = ""
		}
		for _, field := range fieldNames(u, map[*types.Struct]bool{}) {
			object, index, _ := types.LookupFieldOrMethod(t, true, nil, field)
			if v, ok := object.(*types.Var); ok && len(index) == 1 {
				section[field] = "field " + d.text(v.Type())
			} else if ok {
				section[field] = "promoted field " + d.text(v.Type())
			}
		}
	case *types.Interface:
		underlying = "interface"
		if !u.IsMethodSet() {
			underlying = d.text(u)
		} else if !isSealed(u) {
			var names []string
			for m := range u.Methods() {
				names = append(names, m.Name())
			}
			section[keyToImplement] = strings.Join(names, " ")
		}
	default:
		underlying = d.text(u)
	}
	if t.TypeArgs().Len() == 0 {
		underlying = d.typeParams(t.TypeParams()) + underlying
	}
	section[keyUnderlying] = underlying
	d.methods(section, "pointer method", types.NewPointer(t))
	d.methods(section, "method", t)
	d.sealedInterfaces(section, t)
}

func (d describer) methods(section map[string]string, kind string, t types.Type) {
	for m := range types.NewMethodSet(t).Methods() {
		if m.Obj().Exported() {
			section[m.Obj().Name()] = kind + d.signature(m.Type().(*types.Signature))
		}
	}
}

// sealedInterfaces records which interfaces with unexported methods the type implements, because its exported
// methods do not show that.
func (d describer) sealedInterfaces(section map[string]string, t *types.Named) {
	if t.TypeParams().Len() > 0 || t.Obj().Pkg() == nil {
		return
	}
	scope := t.Obj().Pkg().Scope()
	for _, name := range scope.Names() {
		o, isType := scope.Lookup(name).(*types.TypeName)
		if !isType || !o.Exported() || o == t.Obj() {
			continue
		}
		if i, ok := o.Type().Underlying().(*types.Interface); ok && isSealed(i) {
			if types.Implements(t, i) {
				section[keyImplements+name] = "method set"
			} else if types.Implements(types.NewPointer(t), i) {
				section[keyImplements+name] = "pointer method set"
			}
		}
	}
}

func isSealed(i *types.Interface) bool {
	return slices.ContainsFunc(slices.Collect(i.Methods()), func(m *types.Func) bool { return !m.Exported() })
}

// fieldNames lists the exported fields of a struct and of the structs that it embeds.
func fieldNames(s *types.Struct, seen map[*types.Struct]bool) (names []string) {
	seen[s] = true
	for f := range s.Fields() {
		if f.Exported() {
			names = append(names, f.Name())
		}
		if inner, ok := pointee(f.Type()).Underlying().(*types.Struct); ok && f.Embedded() && !seen[inner] {
			names = append(names, fieldNames(inner, seen)...)
		}
	}
	return names
}

func pointee(t types.Type) types.Type {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		return p.Elem()
	}
	return t
}

// text spells a type without what a caller cannot depend on: aliases and the names of parameters. It does not use
// types.TypeString, whose output changes between versions of Go.
func (d describer) text(t types.Type) string {
	switch t := t.(type) {
	case *types.Alias:
		if name := d.name(t.Obj()); name == "encoding/json.RawMessage" { // an alias only with encoding/json/v2
			return name
		}
		return d.text(t.Rhs())
	case *types.Basic:
		return types.Typ[t.Kind()].Name()
	case *types.Named:
		name := d.name(t.Obj())
		if d.owns(t.Obj().Pkg()) && d.facts[name] == nil {
			d.members(name, t.Origin())
		}
		if t.TypeArgs().Len() > 0 {
			name += "[" + join(slices.Collect(t.TypeArgs().Types()), ", ", d.text) + "]"
		}
		return name
	case *types.TypeParam:
		return "T" + strconv.Itoa(t.Index())
	case *types.Pointer:
		return "*" + d.text(t.Elem())
	case *types.Slice:
		return "[]" + d.text(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), d.text(t.Elem()))
	case *types.Map:
		return "map[" + d.text(t.Key()) + "]" + d.text(t.Elem())
	case *types.Chan:
		return [...]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}[t.Dir()] +
			d.text(t.Elem())
	case *types.Signature:
		return "func" + d.typeParams(t.TypeParams()) + d.signature(t)
	case *types.Struct:
		return d.structText(t)
	case *types.Interface:
		return d.interfaceText(t)
	case *types.Union:
		return join(slices.Collect(t.Terms()), " | ", func(term *types.Term) string {
			if term.Tilde() {
				return "~" + d.text(term.Type())
			}
			return d.text(term.Type())
		})
	}
	return t.String()
}

func (d describer) structText(t *types.Struct) string {
	var fields []string
	for i := range t.NumFields() {
		fields = append(fields, strings.TrimSpace(t.Field(i).Name()+" "+d.text(t.Field(i).Type())+" "+t.Tag(i)))
	}
	return "struct{" + strings.Join(fields, "; ") + "}"
}

func (d describer) interfaceText(t *types.Interface) string {
	var parts []string
	for m := range t.Methods() {
		parts = append(parts, m.Name()+d.signature(m.Signature()))
	}
	if !t.IsMethodSet() {
		parts = append(parts, join(slices.Collect(t.EmbeddedTypes()), "; ", d.text))
	}
	if len(parts) == 0 {
		return "any"
	}
	return "interface{" + strings.Join(parts, "; ") + "}"
}

func (d describer) typeParams(list *types.TypeParamList) string {
	if list.Len() == 0 {
		return ""
	}
	return "[" + join(slices.Collect(list.TypeParams()), ", ", func(p *types.TypeParam) string {
		return d.text(p) + " " + d.text(p.Constraint())
	}) + "]"
}

func (d describer) signature(t *types.Signature) string {
	var params []string
	for p := range t.Params().Variables() {
		params = append(params, d.text(p.Type()))
	}
	if last := len(params) - 1; t.Variadic() {
		params[last] = "... " + strings.TrimPrefix(params[last], "[]")
	}
	results := join(slices.Collect(t.Results().Variables()), ", ", func(v *types.Var) string { return d.text(v.Type()) })
	if t.Results().Len() > 1 {
		results = "(" + results + ")"
	}
	return strings.TrimSpace("(" + strings.Join(params, ", ") + ") " + results)
}

func join[T any](items []T, separator string, text func(T) string) string {
	parts := make([]string, len(items))
	for i, item := range items {
		parts[i] = text(item)
	}
	return strings.Join(parts, separator)
}
