package compat

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
)

// CheckAdditions refuses the exported Go names that no release has, unless exported.txt gives a reason for them.
// tree is the result of Source.GoNames.
func (b Baselines) CheckAdditions(tree Facts) error {
	listed, err := readFacts(filepath.Join(string(b), "exported.txt"))
	if err != nil {
		return err
	}
	releases, err := b.read(Go())
	if err != nil {
		return err
	}
	released := Facts{}
	for _, release := range releases {
		moved := compareGo(release, tree).successors
		for section, members := range release {
			names := released.Section(cmp.Or(moved[section], section))
			for name := range members {
				names[name] = ""
			}
		}
	}
	var problems []error
	for _, section := range sorted(tree) {
		if released[section] == nil && strings.Contains(section, ".") {
			continue // a new type is listed by the name that leads to it
		}
		for _, name := range sorted(tree[section]) {
			if _, old := released[section][name]; old || strings.HasPrefix(name, "(") {
				continue
			}
			if listed[section][name] == "" {
				problems = append(problems, fmt.Errorf("%s.%s is a new exported name, which every later release must keep: "+
					"unexport it, move it below a folder named internal, or give the reason in "+
					"internal/tests/compat/testdata/exported.txt", section, name))
			}
			delete(listed[section], name)
		}
	}
	for _, section := range sorted(listed) {
		for _, name := range sorted(listed[section]) {
			problems = append(problems,
				fmt.Errorf("exported.txt lists %s.%s, which is released or gone: delete the line", section, name))
		}
	}
	return errors.Join(problems...)
}
