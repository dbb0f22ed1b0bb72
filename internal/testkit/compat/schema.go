package compat

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// An API is described by a section for each route and a section "@Name" for each JSON object. A member's description
// is a type followed by attributes, separated by spaces:
//
//	types       string, integer, number, boolean, any, @Name, []element, {}element (a map), one|another
//	attributes  required, always (sent in every response), nullable, enum=a|b, min…=n, max…=n, pattern=p, format=f
//
// An attribute of a list's or a map's elements starts with "[]".

var pathParameter = regexp.MustCompile(`\{\w+\}`)

// CompareAPI compares two descriptions of an API. The tree must accept every request that the release accepted, and
// send every field that the release sent. Objects are compared by their fields, and their names do not matter.
func CompareAPI(release, tree Facts) []Break {
	routes := map[string]string{}
	for route := range tree {
		routes[pathParameter.ReplaceAllString(route, "{}")] = route
	}
	c := apiComparison{release, tree, map[objectPair]breaks{}}
	var all breaks
	reported := map[Break]bool{}
	for _, route := range sorted(release) {
		if strings.HasPrefix(route, "@") {
			continue
		}
		successor, ok := routes[pathParameter.ReplaceAllString(route, "{}")]
		if !ok {
			all.removed(route)
			continue
		}
		isInput := func(member string) bool { return !strings.HasPrefix(member, "response") }
		for _, b := range c.members(route+" ", release[route], tree[successor], isInput) {
			if !reported[b] {
				reported[b] = true
				if strings.HasPrefix(b.Subject, "@") {
					b.Change += ", in " + route
				}
				all = append(all, b)
			}
		}
	}
	return all
}

type objectPair struct {
	was, is string
	input   bool
}

type apiComparison struct {
	release, tree Facts
	compared      map[objectPair]breaks
}

func (c apiComparison) members(prefix string, was, is map[string]string, isInput func(string) bool) (found breaks) {
	for _, name := range sorted(was) {
		description, ok := is[name]
		if !ok {
			found.removed(prefix + name)
			continue
		}
		wasType, wasAttributes := parseMember(was[name])
		isType, isAttributes := parseMember(description)
		found = append(found, c.alternatives(prefix+name, wasType, isType, isInput(name))...)
		if isInput(name) {
			found.stricter(prefix+name, wasAttributes, isAttributes)
		} else {
			found.looser(prefix+name, wasAttributes, isAttributes)
		}
	}
	for _, name := range sorted(is) {
		_, attributes := parseMember(is[name])
		if _, existed := was[name]; !existed && isInput(name) && attributes.has("required") {
			found.add(prefix+name, "is new and required")
		}
	}
	return found
}

// alternatives compares each type that the release allowed with the closest one that the tree allows.
func (c apiComparison) alternatives(subject, was, is string, input bool) (found breaks) {
	for one := range strings.SplitSeq(was, "|") {
		var closest breaks
		for i, other := range strings.Split(is, "|") {
			if b := c.types(subject, one, other, input); i == 0 || len(b) < len(closest) {
				closest = b
			}
		}
		found = append(found, closest...)
	}
	return found
}

func (c apiComparison) types(subject, was, is string, input bool) (found breaks) {
	one, other := was, is
	for (strings.HasPrefix(one, "[]") || strings.HasPrefix(one, "{}")) && strings.HasPrefix(other, one[:2]) {
		one, other = one[2:], other[2:]
	}
	switch {
	case strings.HasPrefix(one, "@") && strings.HasPrefix(other, "@"):
		pair := objectPair{one, other, input}
		if _, begun := c.compared[pair]; !begun {
			c.compared[pair] = nil // an object may contain itself
			c.compared[pair] = c.members(one+".", c.release[one], c.tree[other], func(string) bool { return input })
		}
		return c.compared[pair]
	case one == other, one == "any", input && other == "any":
	case input && one == "integer" && other == "number", !input && one == "number" && other == "integer":
	default:
		found.changed(subject, was, is)
	}
	return found
}

type attributes map[string]string

func (a attributes) has(name string) bool {
	_, ok := a[name]
	return ok
}

func parseMember(description string) (typ string, a attributes) {
	typ, rest, _ := strings.Cut(description, " ")
	a = attributes{}
	for word := range strings.FieldsSeq(rest) {
		name, value, _ := strings.Cut(word, "=")
		a[name] = value
	}
	return typ, a
}

// stricter adds each way in which an input accepts less than it did.
func (b *breaks) stricter(subject string, was, is attributes) {
	for _, name := range sorted(is) {
		kind := strings.TrimLeft(name, "[]")
		switch {
		case kind == "nullable", kind == "always", kind == "format", was.has(name) && was[name] == is[name]:
		case kind == "required":
			b.add(subject, "is now required")
		case !was.has(name):
			b.add(subject, "has the new restriction %s=%s", name, is[name])
		case kind == "enum":
			for value := range strings.SplitSeq(was[name], "|") {
				if !slices.Contains(strings.Split(is[name], "|"), value) {
					b.add(subject, "no longer accepts %q", value)
				}
			}
		case strings.HasPrefix(kind, "min") && less(is[name], was[name]):
		case strings.HasPrefix(kind, "max") && less(was[name], is[name]):
		default:
			b.add(subject, "changed its %s from %s to %s", name, was[name], is[name])
		}
	}
}

// looser adds each way in which a response promises less than it did.
func (b *breaks) looser(subject string, was, is attributes) {
	if was.has("required") && !is.has("required") || was.has("always") && !is.has("always") {
		b.add(subject, "may now be absent")
	}
	if is.has("nullable") && !was.has("nullable") {
		b.add(subject, "may now be null")
	}
	if was.has("format") && was["format"] != is["format"] {
		b.add(subject, "changed its format from %q to %q", was["format"], is["format"])
	}
}

// less compares two numbers or two durations. It is false for anything else.
func less(a, b string) bool {
	value := func(text string) (float64, error) {
		if d, err := time.ParseDuration(text); err == nil {
			return float64(d), nil
		}
		return strconv.ParseFloat(strings.ReplaceAll(text, "_", ""), 64)
	}
	x, errA := value(a)
	y, errB := value(b)
	return errA == nil && errB == nil && x < y
}
