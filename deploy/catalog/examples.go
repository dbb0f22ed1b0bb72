package catalog

import (
	"embed"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

//go:embed starter/* demo/* library/*
var shipped embed.FS

// Example is a shipped offering with its sample files. A file that it does not have is empty.
type Example struct {
	Name     string
	Summary  string // the first line of the offering's comment
	Offering string // YAML that needs no other file
	Usage    string // CSV of usage
	Life     string // CSV of a subscription's events, which shows fees and promotions
	Balances string // CSV of starting balances for Usage
	Table    string // CSV of prefixes
}

// Examples returns every shipped offering, starter first.
func Examples() []Example {
	var list []Example
	for _, dir := range []string{"starter", "demo", "library"} {
		files, _ := fs.Glob(shipped, dir+"/*.yaml") // only a malformed pattern fails
		for _, file := range files {
			list = append(list, example(strings.TrimSuffix(file, ".yaml")))
		}
	}
	return list
}

var prefixFile = regexp.MustCompile(`(?m)^( *)prefixes_csv: .*\n`)

func example(base string) Example {
	read := func(ending string) string {
		data, _ := shipped.ReadFile(base + ending) // most examples lack some of the files
		return string(data)
	}
	e := Example{
		Name: path.Base(base), Offering: read(".yaml"), Usage: read(".usage.csv"), Life: read(".life.csv"),
		Balances: read(".balances.csv"), Table: read(".zones.csv"),
	}
	first, _, _ := strings.Cut(e.Offering, "\n")
	e.Summary = strings.TrimPrefix(first, "# ")
	block := "${1}prefixes_csv: |\n"
	for line := range strings.Lines(e.Table) {
		block += "${1}  " + line
	}
	e.Offering = prefixFile.ReplaceAllString(e.Offering, block)
	return e
}

var currencyLine = regexp.MustCompile(`(?m)^currency: ([A-Z]{3})\b`)

// InCurrency returns the offering with another currency, in its comments too. The prices are not converted.
func (e Example) InCurrency(currency string) string {
	old := currencyLine.FindStringSubmatch(e.Offering)
	if old == nil {
		return e.Offering
	}
	return regexp.MustCompile(`\b`+old[1]+`\b`).ReplaceAllLiteralString(e.Offering, currency)
}
