package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"meridian/central/database/testdb"
)

// TestMain is the program itself for the commands of documents.
func TestMain(m *testing.M) {
	if os.Getenv("MERIDIAN_DOCUMENT") != "" || filepath.Base(os.Args[0]) == "meridian" {
		os.Exit(run(os.Args[1:], os.Stdout, os.Stderr))
	}
	testdb.Main(m)
}

// The commands of these documents print what stands there.
func TestCommandsOfDocuments(t *testing.T) {
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	deploy, err := filepath.Abs("../../deploy")
	if err != nil {
		t.Fatal(err)
	}
	block := regexp.MustCompile("(?ms)^```(yaml|sh)?\n(.*?)^```")
	for _, c := range []struct {
		document, sheet string // the sheet is the document's own
		commands        int
	}{{"office/tariffs.md", "evening.yaml", 10}, {"reference/tariff-recipes.md", "case.yaml", 1}} {
		text, err := os.ReadFile(filepath.Join("../../docs", c.document))
		if err != nil {
			t.Fatal(err)
		}
		dir, ran := t.TempDir(), 0
		save := func(name, text string) {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		save("meridian", "#!/bin/sh\nexec '"+program+"' \"$@\"\n")
		if err := os.Symlink(deploy, filepath.Join(dir, "deploy")); err != nil {
			t.Fatal(err)
		}
		for _, m := range block.FindAllStringSubmatch(string(text), -1) {
			if m[1] == "sh" { // needs a running installation
				continue
			}
			if m[1] != "" {
				save(c.sheet, m[2])
				continue
			}
			for _, step := range strings.Split("\n"+m[2], "\n$ ")[1:] {
				command, want, _ := strings.Cut(strings.TrimSuffix(step, "\n")+"\n", "\n")
				if file, ok := strings.CutPrefix(command, "cat "); ok {
					save(file, want)
					continue
				}
				sh := exec.Command("sh", "-c", command)
				sh.Dir, sh.Env = dir, append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "MERIDIAN_DOCUMENT="+c.document)
				if out, err := sh.CombinedOutput(); err != nil || string(out) != want {
					t.Errorf("%s: $ %s\n%s(%v), and not\n%s", c.document, command, out, err, want)
				}
				ran++
			}
		}
		if ran != c.commands {
			t.Errorf("%s: %d commands were run, want %d", c.document, ran, c.commands)
		}
	}
}
