package main

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/config"
	"meridian/internal/testkit/compat"
)

// wantBreak compares a tree with a release. An empty want means that the change is compatible.
func wantBreak(t *testing.T, s compat.Surface, release, tree compat.Facts, want string) {
	t.Helper()
	found := s.Compare(release, tree)
	if (len(found) == 0) != (want == "") || !strings.Contains(fmt.Sprint(found), want) {
		t.Errorf("want the break %q, got %v", want, found)
	}
}

func TestCommandChangesAreJudged(t *testing.T) {
	describe := func(change func(root, pay *cobra.Command)) compat.Facts {
		root := &cobra.Command{Use: "m"}
		pay := &cobra.Command{Use: "pay", Args: cobra.MaximumNArgs(1), Run: func(*cobra.Command, []string) {}}
		pay.Flags().IntP("days", "d", 0, "")
		root.AddCommand(pay)
		change(root, pay)
		return commandFacts(compat.Facts{}, root)
	}
	release := describe(func(_, _ *cobra.Command) {})
	for _, c := range []struct {
		change func(root, pay *cobra.Command)
		want   string
	}{
		{func(root, pay *cobra.Command) { root.RemoveCommand(pay) }, "m pay was removed"},
		{func(_, pay *cobra.Command) { pay.ResetFlags() }, "m pay --days was removed"},
		{func(_, pay *cobra.Command) { pay.Flag("days").Shorthand = "" }, "m pay -d was removed"},
		{func(_, pay *cobra.Command) { pay.ResetFlags(); pay.Flags().BoolP("days", "d", false, "") },
			`m pay --days changed from "int" to "bool"`},
		{func(_, pay *cobra.Command) { pay.MarkFlagRequired("days") }, "m pay --days is now required"},
		{func(_, pay *cobra.Command) { pay.Args = cobra.ExactArgs(1) }, "m pay arguments 0 was removed"},

		{func(_, pay *cobra.Command) { pay.Flags().Bool("new", false, "") }, ""},
		{func(_, pay *cobra.Command) { pay.Flag("days").Hidden = true }, ""},
		{func(_, pay *cobra.Command) { pay.Use, pay.Aliases = "deposit", []string{"pay"} }, ""},
		{func(root, pay *cobra.Command) { pay.ResetFlags(); root.PersistentFlags().IntP("days", "d", 0, "") }, ""},
	} {
		wantBreak(t, compat.Commands(), release, describe(c.change), c.want)
	}
}

func TestConfigurationChangesAreJudged(t *testing.T) {
	// describe returns the facts of a file whose section "backup" has one key.
	describe := func(value any, tag reflect.StructTag) compat.Facts {
		backup := reflect.StructOf([]reflect.StructField{{Name: "Key", Type: reflect.TypeOf(value), Tag: tag}})
		file := reflect.StructOf([]reflect.StructField{{Name: "Backup", Type: backup, Tag: `yaml:"backup"`}})
		facts := compat.Facts{}
		addKeyFacts(facts.Section("key"), "", file)
		return facts
	}
	release := describe(time.Hour, `yaml:"every" min:"1m" max:"24h"`)
	for _, c := range []struct {
		value any
		tag   reflect.StructTag
		want  string
	}{
		{time.Hour, `yaml:"interval"`, "backup.every was removed"},
		{0, `yaml:"every"`, `backup.every changed from "duration" to "integer"`},
		{time.Hour, `yaml:"every" min:"1h" max:"24h"`, "backup.every changed its min from 1m to 1h"},
		{time.Hour, `yaml:"every" need:"1h"`, "backup.every is now required"},
		{time.Hour, `yaml:"every" min:"1s" max:"48h"`, ""},
	} {
		wantBreak(t, compat.Configuration(), release, describe(c.value, c.tag), c.want)
	}

	release, tree := compat.Facts{}, compat.Facts{}
	addSettingFacts(release, "edge", config.DefaultEdge())
	addSettingFacts(tree, "edge", config.DefaultCentral())
	wantBreak(t, compat.Configuration(), release, tree, "edge variable MERIDIAN_EDGE_REGION was removed")
}
