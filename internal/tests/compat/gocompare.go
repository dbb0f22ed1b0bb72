package compat

import (
	"go/token"
	"regexp"
	"slices"
	"strings"
)

var (
	qualifiedName = regexp.MustCompile(`\w[\w./-]*\.\w+`)
	arrayLength   = regexp.MustCompile(`\[\d+\]`)
)

// CompareGo compares two results of GoNames by the rules of golang.org/x/exp/apidiff. An exported type may move if an
// alias stays behind. A type that a program cannot name may be renamed or moved, but keeps its members.
func CompareGo(release, tree Facts) []Break { return compareGo(release, tree).breaks }

func compareGo(release, tree Facts) *goComparison {
	c := &goComparison{release: release, tree: tree, successors: map[string]string{}}
	for _, pkg := range sorted(release) {
		if _, isType := release[pkg][keyUnderlying]; isType {
			continue
		}
		if tree[pkg] == nil {
			c.removed(pkg)
			continue
		}
		for _, name := range sorted(release[pkg]) {
			c.object(pkg, name)
		}
	}
	return c
}

type goComparison struct {
	release, tree Facts
	successors    map[string]string // the tree's name of each type of the release that a program cannot name
	breaks
}

func (c *goComparison) object(pkg, name string) {
	subject, was, is := pkg+"."+name, c.release[pkg][name], c.tree[pkg][name]
	switch {
	case is == "":
		c.removed(subject)
	case was == "type" && (is == "type" || strings.HasPrefix(is, "alias ")):
		if c.tree[subject] != nil {
			c.members(subject, subject)
		} else {
			c.members(subject, c.resolve(subject))
		}
	case strings.HasPrefix(was, "alias ") && is == "type":
		c.compare(subject, was, "alias "+subject)
	case strings.HasPrefix(was, "const ") && strings.HasPrefix(is, "const "):
		wasType, wasValue, _ := strings.Cut(was, " = ")
		isType, isValue, _ := strings.Cut(is, " = ")
		c.compare(subject, wasType, isType)
		if wasValue != isValue {
			c.add(subject+" (value)", "changed from %s to %s", wasValue, isValue)
		}
	case strings.HasPrefix(was, "func"): // a function may become a variable
		c.compare(subject, was, strings.TrimPrefix(is, "var "))
	default:
		c.compare(subject, was, is)
	}
}

func (c *goComparison) members(name, successor string) {
	if c.tree[successor] == nil {
		c.changed(name, "a defined type", successor)
		return
	}
	for _, member := range sorted(c.release[name]) {
		subject, was := name+"."+member, c.release[name][member]
		if strings.HasPrefix(member, "(") {
			subject = name + " " + member
		}
		is, ok := c.tree[successor][member]
		if !ok {
			c.removed(subject)
			continue
		}
		// A pointer's method may become the value's, and a promoted field may become the struct's own.
		for _, weaker := range []string{"pointer ", "promoted "} {
			if !strings.HasPrefix(is, weaker) {
				was = strings.TrimPrefix(was, weaker)
			}
		}
		c.compare(subject, was, is)
	}
}

func (c *goComparison) compare(subject, was, is string) {
	want := qualifiedName.ReplaceAllStringFunc(was, c.resolve)
	wantShape, shape := qualifiedName.ReplaceAllString(want, "?"), qualifiedName.ReplaceAllString(is, "?")
	switch {
	case arrayLength.ReplaceAllString(wantShape, "[N]") != arrayLength.ReplaceAllString(shape, "[N]"),
		!slices.EqualFunc(qualifiedName.FindAllString(want, -1), qualifiedName.FindAllString(is, -1), c.corresponds):
		c.changed(subject, was, is)
	case wantShape != shape:
		c.changed(subject+" (length)", was, is)
	}
}

// resolve returns the target of a name that is an alias in the tree, and any other name unchanged.
func (c *goComparison) resolve(name string) string {
	pkg, base := splitName(name)
	if target, ok := strings.CutPrefix(c.tree[pkg][base], "alias "); ok {
		return target
	}
	return name
}

// corresponds reports whether the tree's type stands for the release's. A type that a program cannot name corresponds
// to the first type that is found in its place, and the members of the two are compared then.
func (c *goComparison) corresponds(was, is string) bool {
	pkg, base := splitName(was)
	if c.release[was] == nil || token.IsExported(base) && !isInternal(pkg) {
		return was == is
	}
	if _, known := c.successors[was]; !known {
		c.successors[was] = is
		c.members(was, is)
	}
	return c.successors[was] == is
}

func splitName(name string) (pkg, base string) {
	dot := strings.LastIndexByte(name, '.')
	return name[:dot], name[dot+1:]
}
