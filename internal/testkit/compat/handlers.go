package compat

import (
	"go/ast"
	"go/constant"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

var routePattern = regexp.MustCompile(`^(GET|POST|PUT|PATCH|DELETE) /`)

// Handlers describes the routes that a package registers on a ServeMux, for CompareAPI. It reads source, for
// the routes that no OpenAPI description has. Load must have checked the package's bodies.
//
// A route is a call or a table row that holds a pattern such as "GET /v1/keys".
// Its handler is followed through the package's functions. Query parameters are the constant keys that are read from
// url.Values, the request is what is decoded as JSON, and the response is what is encoded as JSON or returned.
func (s *Source) Handlers(folder string) Facts {
	r := handlerReader{checked: s.bodies[folder], source: s, facts: Facts{}, functions: map[types.Object]*ast.FuncDecl{}}
	for _, file := range r.files {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Body != nil {
				r.functions[r.info.Defs[f.Name]] = f
			}
		}
	}
	for _, file := range r.files {
		ast.Inspect(file, func(node ast.Node) bool {
			if pattern, handlers := r.registration(node); pattern != "" {
				r.route(pattern, handlers)
			}
			return true
		})
	}
	return r.facts
}

type handlerReader struct {
	*checked
	source    *Source
	functions map[types.Object]*ast.FuncDecl
	facts     Facts
	pattern   string // of the route that is being read
}

// frame is a function that is being followed.
type frame struct {
	body      *ast.BlockStmt
	arguments map[types.Object]ast.Expr // the caller's expression for each parameter
	caller    *frame
}

// registration returns the pattern that a node registers, if any, and the expressions beside it.
func (r *handlerReader) registration(node ast.Node) (pattern string, handlers []ast.Expr) {
	switch n := node.(type) {
	case *ast.CompositeLit:
		handlers = n.Elts
	case *ast.CallExpr:
		handlers = n.Args
	}
	if len(handlers) < 2 {
		return "", nil
	}
	pattern = r.constant(handlers[0])
	isHandler := func(e ast.Expr) bool {
		t := r.info.TypeOf(e)
		return t != nil && (isFunc(t) || t.String() == "net/http.Handler")
	}
	if !routePattern.MatchString(pattern) || !slices.ContainsFunc(handlers, isHandler) {
		return "", nil
	}
	return pattern, handlers[1:]
}

func (r *handlerReader) route(pattern string, handlers []ast.Expr) {
	r.pattern = pattern
	r.facts.Section(pattern)
	for _, handler := range handlers {
		var f *frame
		switch h := handler.(type) {
		case *ast.CallExpr: // a wrapper, such as a guard
			r.route(pattern, h.Args)
		case *ast.FuncLit:
			f = &frame{body: h.Body}
			if params := r.info.TypeOf(h).(*types.Signature).Params(); params.Len() == 2 && isStruct(params.At(1).Type()) {
				r.note("request", r.jsonType(params.At(1).Type(), r.objectName("request")))
			}
		default:
			if decl := r.functions[r.object(h)]; decl != nil {
				f = &frame{body: decl.Body}
			}
		}
		if f != nil {
			r.follow(f)
			r.note("response", r.returned(f, r.objectName("response"))...)
		}
	}
}

// note adds types to the alternatives of a member of the current route.
func (r *handlerReader) note(member string, alternatives ...string) {
	section := r.facts[r.pattern]
	if len(alternatives) > 0 {
		section[member] = union(append(alternatives, section[member]))
	}
}

func union(alternatives []string) string {
	all := strings.FieldsFunc(strings.Join(alternatives, "|"), func(c rune) bool { return c == '|' })
	slices.Sort(all)
	return strings.Join(slices.Compact(all), "|")
}

// objectName names an object of the current route that has no name in Go.
func (r *handlerReader) objectName(part string) string {
	return strings.ReplaceAll(r.pattern, " ", "") + "." + part
}

// follow notes what a function, and the functions to which it passes the request or the response, read and write.
func (r *handlerReader) follow(f *frame) {
	ast.Inspect(f.body, func(node ast.Node) bool {
		if index, ok := node.(*ast.IndexExpr); ok && isType(r.info.TypeOf(index.X), "net/url.Values") {
			r.noteQuery(f, index.Index)
		}
		call, ok := node.(*ast.CallExpr)
		if !ok {
			return true
		}
		callee, ok := r.object(call.Fun).(*types.Func)
		if !ok {
			return true
		}
		switch r.source.relative(callee.FullName()) {
		case "(net/url.Values).Get", "(net/url.Values).Has", "(*net/http.Request).FormValue":
			r.noteQuery(f, call.Args[0])
		case "(*encoding/json.Decoder).Decode", "internal/format/bounded/jsonkeys.Decode":
			r.note("request", r.values(f, call.Args[len(call.Args)-1], r.objectName("request"))...)
		case "(*encoding/json.Encoder).Encode":
			r.note("response", r.values(f, call.Args[0], r.objectName("response"))...)
		default:
			if next := r.enter(f, call); next != nil && carriesHTTP(callee.Signature()) {
				r.follow(next)
			}
		}
		return true
	})
}

func (r *handlerReader) noteQuery(f *frame, key ast.Expr) {
	for f != nil && f.arguments[r.object(key)] != nil {
		f, key = f.caller, f.arguments[r.object(key)]
	}
	if name := r.constant(key); name != "" {
		r.note("query "+name, "string")
	}
}

// carriesHTTP reports whether a function has a parameter that may hold a part of the request or of the response.
func carriesHTTP(s *types.Signature) bool {
	for p := range s.Params().Variables() {
		if name := p.Type().String(); strings.Contains(name, "net/") || isAny(p.Type()) {
			return true
		}
	}
	return false
}

// enter returns the frame of a call, or nil if the callee is in another package or is being followed already.
func (r *handlerReader) enter(caller *frame, call *ast.CallExpr) *frame {
	decl := r.functions[r.object(call.Fun)]
	for f := caller; f != nil && decl != nil; f = f.caller {
		if f.body == decl.Body {
			return nil
		}
	}
	if decl == nil {
		return nil
	}
	f := &frame{body: decl.Body, arguments: map[types.Object]ast.Expr{}, caller: caller}
	params := r.info.Defs[decl.Name].(*types.Func).Signature().Params()
	for i := range min(params.Len(), len(call.Args)) {
		f.arguments[params.At(i)] = call.Args[i]
	}
	return f
}

// object returns what a name or a selector refers to, or nil.
func (r *handlerReader) object(e ast.Expr) types.Object {
	switch e := e.(type) {
	case *ast.Ident:
		return r.info.ObjectOf(e)
	case *ast.SelectorExpr:
		return r.info.ObjectOf(e.Sel)
	}
	return nil
}

// constant returns the value of a constant string, or "".
func (c *checked) constant(e ast.Expr) string {
	if v := c.info.Types[e].Value; v != nil && v.Kind() == constant.String {
		return constant.StringVal(v)
	}
	return ""
}

func isType(t types.Type, name string) bool { return t != nil && t.String() == name }

func isFunc(t types.Type) bool {
	_, ok := t.Underlying().(*types.Signature)
	return ok
}

func isStruct(t types.Type) bool {
	_, ok := t.Underlying().(*types.Struct)
	return ok
}

func isAny(t types.Type) bool {
	i, ok := t.Underlying().(*types.Interface)
	return ok && i.Empty()
}
