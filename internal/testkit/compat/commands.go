package compat

import (
	"maps"
	"strings"
)

// CompareCommands compares two command trees. Each command is a section, named by its path, with these members:
//
//	alias NAME
//	arguments N            it accepts N positional arguments
//	--flag: TYPE           followed by "inherited" if the commands below it have it too
//	-f: --flag             likewise
//	required --flag
//
// A command may be renamed if its old name becomes an alias, and a flag may move to a command above.
func CompareCommands(release, tree Facts) []Break {
	var found breaks
	for _, path := range sorted(release) {
		successor := findCommand(tree, path)
		if successor == "" {
			found.removed(path)
			continue
		}
		was, is := withInherited(release, path), withInherited(tree, successor)
		is["alias "+successor[strings.LastIndexByte(successor, ' ')+1:]] = ""
		for _, name := range sorted(is) {
			flag, required := strings.CutPrefix(name, "required ")
			if _, already := was[name]; required && !already {
				found.add(path+" "+flag, "is now required")
			}
		}
		maps.DeleteFunc(was, func(name, _ string) bool { return strings.HasPrefix(name, "required ") })
		found.keepsMembers(path, was, is)
	}
	return found
}

// findCommand returns the path of the command that a command line reaches, or "".
func findCommand(tree Facts, line string) string {
	last := strings.LastIndexByte(line, ' ')
	if tree[line] != nil {
		return line
	} else if last < 0 {
		return ""
	}
	parent, word := findCommand(tree, line[:last]), line[last+1:]
	for _, path := range sorted(tree) {
		name, below := strings.CutPrefix(path, parent+" ")
		if _, alias := tree[path]["alias "+word]; below && !strings.Contains(name, " ") && (alias || name == word) {
			return path
		}
	}
	return ""
}

// withInherited returns a command's members together with the flags that it inherits.
func withInherited(tree Facts, path string) map[string]string {
	members := map[string]string{}
	words := strings.Fields(path)
	for n := range words {
		if n == len(words)-1 {
			maps.Copy(members, tree[path])
		}
		for name, description := range tree[strings.Join(words[:n+1], " ")] {
			if plain, ok := strings.CutSuffix(description, "inherited"); ok {
				members[name] = strings.TrimSpace(plain)
			}
		}
	}
	return members
}
