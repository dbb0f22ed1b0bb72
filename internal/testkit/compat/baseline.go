package compat

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Surface is one kind of public name.
type Surface struct {
	Name    string // of its file in each release's folder, without .txt
	Compare func(release, tree Facts) []Break
	Remedy  string
}

// Baselines is a folder that holds a folder for each release, and allowed.txt, which lists the accepted differences.
type Baselines string

// CheckOrRecord records the facts as the baseline of a release. If release is empty, it checks them instead.
func (b Baselines) CheckOrRecord(s Surface, facts Facts, release string) error {
	if len(facts) == 0 {
		return fmt.Errorf("nothing was found of the surface %q: adapt its reader in internal/testkit/compat", s.Name)
	}
	if release == "" {
		return b.check(s, facts)
	}
	dir := filepath.Join(string(b), release)
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	head := "# Recorded from " + release + " by ops/record-release.sh. Do not edit.\n"
	return os.WriteFile(filepath.Join(dir, s.Name+".txt"), []byte(head+facts.String()), 0o600)
}

// check compares the tree with every release that has the surface. The error lists each break that allowed.txt does
// not accept, and each entry of allowed.txt that has no reason or is not needed.
func (b Baselines) check(s Surface, tree Facts) error {
	allowed, err := readFacts(filepath.Join(string(b), "allowed.txt"))
	if err != nil {
		return err
	}
	releases, err := b.read(s)
	if err != nil {
		return err
	}
	var problems []error
	used := map[string]bool{}
	for _, release := range sorted(releases) {
		var lines []string
		for _, found := range s.Compare(releases[release], tree) {
			if section, ok := accepting(allowed, s.Name, release, found.Subject); ok {
				used[section+found.Subject] = true
			} else {
				lines = append(lines, found.String())
			}
		}
		if len(lines) > 0 {
			problems = append(problems, fmt.Errorf("a program written against release %s can break:\n  %s\n%s\n%s",
				release, strings.Join(lines, "\n  "), s.Remedy,
				"If users gain by the difference, give the upgrade step in the changelog, and add the difference to "+
					"internal/testkit/compat/testdata/allowed.txt with the reason."))
		}
	}
	for _, section := range sorted(allowed) {
		for _, subject := range sorted(allowed[section]) {
			if surface, _, _ := strings.Cut(section, " "); surface == s.Name && !used[section+subject] {
				problems = append(problems, fmt.Errorf(
					"allowed.txt lists %q under %q without a reason or without need: give the reason, or delete the line",
					subject, section))
			}
		}
	}
	return errors.Join(problems...)
}

// accepting finds the section of allowed.txt that accepts a difference: that of one release, or that of all.
func accepting(allowed Facts, surface, release, subject string) (string, bool) {
	for _, section := range []string{surface + " " + release, surface} {
		if allowed[section][subject] != "" {
			return section, true
		}
	}
	return "", false
}

func (b Baselines) read(s Surface) (map[string]Facts, error) {
	entries, err := os.ReadDir(string(b))
	if err != nil {
		return nil, err
	}
	releases := map[string]Facts{}
	for _, entry := range entries {
		if !entry.IsDir() {
			continue
		}
		facts, err := readFacts(filepath.Join(string(b), entry.Name(), s.Name+".txt"))
		if errors.Is(err, fs.ErrNotExist) { // the release is older than the surface
			continue
		} else if err != nil {
			return nil, err
		}
		releases[entry.Name()] = facts
	}
	if len(releases) == 0 {
		return nil, fmt.Errorf("no release in %s has %s.txt: record one with ops/record-release.sh", b, s.Name)
	}
	return releases, nil
}

func readFacts(path string) (Facts, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	facts, err := Parse(string(text))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return facts, nil
}
