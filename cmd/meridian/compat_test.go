package main

import (
	"flag"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"meridian/cmd/meridian/config"
	"meridian/internal/testkit/compat"
)

var recordRelease = flag.String("record", "", "record this tree as the named release; ops/record-release.sh passes it")

const releaseBaselines = compat.Baselines("../../internal/testkit/compat/testdata")

func checkCompatibility(t *testing.T, s compat.Surface, facts compat.Facts) {
	t.Helper()
	if err := releaseBaselines.CheckOrRecord(s, facts, *recordRelease); err != nil {
		t.Error(err)
	}
}

func TestCompatibilityOfCommands(t *testing.T) {
	checkCompatibility(t, compat.Commands(), commandFacts(compat.Facts{}, newRoot()))
}

func TestCompatibilityOfConfiguration(t *testing.T) {
	facts := compat.Facts{}
	addSettingFacts(facts, "central", config.DefaultCentral())
	addSettingFacts(facts, "edge", config.DefaultEdge())
	checkCompatibility(t, compat.Configuration(), facts)
}

// commandFacts adds a command and those below it, hidden ones included, as compat.CompareCommands expects them.
func commandFacts(facts compat.Facts, cmd *cobra.Command) compat.Facts {
	section := facts.Section(cmd.CommandPath())
	for _, alias := range cmd.Aliases {
		section["alias "+alias] = ""
	}
	for n := range 4 {
		if cmd.Runnable() && !cmd.HasSubCommands() && cmd.ValidateArgs(slices.Repeat([]string{"x"}, n)) == nil {
			section[fmt.Sprint("arguments ", n)] = ""
		}
	}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		inherited := ""
		if cmd.PersistentFlags().Lookup(f.Name) != nil {
			inherited = " inherited"
		}
		section["--"+f.Name] = f.Value.Type() + inherited
		if f.Shorthand != "" {
			section["-"+f.Shorthand] = "--" + f.Name + inherited
		}
		if len(f.Annotations[cobra.BashCompOneRequiredFlag]) > 0 {
			section["required --"+f.Name] = strings.TrimSpace(inherited)
		}
	})
	for _, sub := range cmd.Commands() {
		commandFacts(facts, sub)
	}
	return facts
}

var settingVariable = regexp.MustCompile(`(?m)^\s*# (MERIDIAN_\w+)$`)

// addSettingFacts adds the keys of a process, and the variables that --print-defaults names for them.
func addSettingFacts(facts compat.Facts, process string, defaults interface{ Describe() []byte }) {
	addKeyFacts(facts.Section(process+" key"), "", reflect.TypeOf(defaults))
	for _, m := range settingVariable.FindAllSubmatch(defaults.Describe(), -1) {
		facts.Section(process + " variable")[string(m[1])] = ""
	}
}

func addKeyFacts(section map[string]string, prefix string, t reflect.Type) {
	for f := range t.Fields() {
		key, typ, description := prefix+f.Tag.Get("yaml"), f.Type, ""
		if container, ok := map[reflect.Kind]string{reflect.Slice: "[]", reflect.Map: "{}"}[typ.Kind()]; ok {
			typ, description = typ.Elem(), container
		}
		switch {
		case typ.Kind() == reflect.Struct:
			addKeyFacts(section, key+description+".", typ)
			continue
		case typ.String() == "time.Duration":
			description += "duration"
		case reflect.Zero(typ).CanInt(), reflect.Zero(typ).CanUint():
			description += "integer"
		default:
			description += typ.Kind().String()
		}
		if f.Tag.Get("min") != "" {
			description += " min=" + f.Tag.Get("min") + " max=" + f.Tag.Get("max")
		}
		if strings.Contains(f.Tag.Get("is"), "|") {
			description += " enum=" + f.Tag.Get("is")
		}
		if f.Tag.Get("need") != "" {
			description += " required"
		}
		section[key] = description
	}
}
