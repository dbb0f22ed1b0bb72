// Package compat checks that a program written against a release still works with this tree.
//
// It describes each public surface (HTTP APIs, commands, configuration, metrics, alarms) as sorted text, and
// compares the tree's description with the baseline that was recorded from the last release.
// docs/development/releases.md has the rules.
package compat

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Facts describe a surface. A section is an owner, such as a route or a command. It maps the
// names of the owner's members to their descriptions.
type Facts map[string]map[string]string

// Section returns the members of a section, and creates the section if it is new.
func (f Facts) Section(name string) map[string]string {
	if f[name] == nil {
		f[name] = map[string]string{}
	}
	return f[name]
}

// String returns the text of a baseline: each section's name, followed by its members, indented by a tab.
func (f Facts) String() string {
	var b strings.Builder
	for _, section := range sorted(f) {
		b.WriteString(section + "\n")
		for _, name := range sorted(f[section]) {
			b.WriteString(strings.TrimSuffix("\t"+name+": "+f[section][name], ": ") + "\n")
		}
	}
	return b.String()
}

// Parse reads the text that String returns. It ignores empty lines and lines that start with #.
func Parse(text string) (Facts, error) {
	f := Facts{}
	var section map[string]string
	for i, line := range strings.Split(text, "\n") {
		member, indented := strings.CutPrefix(line, "\t")
		switch {
		case line == "" || line[0] == '#':
		case !indented:
			section = f.Section(line)
		case section == nil:
			return nil, fmt.Errorf("line %d is indented, but no section has begun", i+1)
		default:
			name, description, _ := strings.Cut(member, ": ")
			section[name] = description
		}
	}
	return f, nil
}

// Break is a difference from a release that can stop a program from working.
type Break struct {
	Subject string // what differs, as testdata/allowed.txt names it
	Change  string
}

func (b Break) String() string { return b.Subject + " " + b.Change }

type breaks []Break

func (b *breaks) add(subject, format string, args ...any) {
	*b = append(*b, Break{subject, fmt.Sprintf(format, args...)})
}

func (b *breaks) removed(subject string) { b.add(subject, "was removed") }

func (b *breaks) changed(subject, was, is string) { b.add(subject, "changed from %q to %q", was, is) }

func sorted[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
