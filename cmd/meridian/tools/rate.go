package tools

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/format/sheet"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
	"meridian/internal/trial"
)

// rateFlags are the command's flags.
type rateFlags struct {
	tariff, usage, balances, lang string
	tables, taxes                 []string
	explain, json                 bool
	reading                       tabular.Options
}

func RateCommand() *cobra.Command {
	var r rateFlags
	cmd := &cobra.Command{
		Use: "rate --tariff FILE --usage FILE", Short: "Try a tariff on a file of usage",
		Long: `Rates the rows of a usage file in order, and prints what each costs and which balances pay. It needs no running
installation and stores nothing.

The usage file is CSV, TSV or XLSX with a header row, or a JSON list of objects. Only start is always required:
  subscription  who used the service; its rows share balances and periods
  start, end    2026-03-02T18:00:00Z, or a local time such as 02.03.2026 19:00 (in the offering's zone, or --zone)
  quantity      500MB, 65s, 00:01:05, 3 or 12.50; for time it defaults to end minus start
  destination   the called number; or name its zone in the column zone
  usage         the usage component, if several fit; or name its service in the column service
  offering      the offering's id, if the tariff file has several
  session       rows with the same value continue one session
  event         empty for usage; activate starts fees and promotions; renew charges those that are due; also change,
                cancel, pause, resume, top-up, referral, welcome, debit, debit-max, authorize, balances, reset,
                overdue and paid
  weight, charged, account, born, since, holds: see docs/office/rate.md

The balances file has the columns subscription, balance (money, or an allowance's name) and value, and optionally from,
expires and renews. A subscription without a money balance has unlimited credit. With one, the cost that it cannot pay
is shown as overrun.

Rows with errors are skipped and listed at the end; the exit status is then 1.`,
		Example: `  meridian catalog example starter > starter.yaml
  meridian catalog example starter --usage > usage.csv
  meridian rate --tariff starter.yaml --usage usage.csv --explain
  meridian rate --tariff starter.yaml --usage usage.csv --json
  printf 'event,start\nactivate,2026-03-11T09:00:00Z\nrenew,2026-05-01T00:00:00Z\n' | meridian rate --tariff starter.yaml --usage -`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return r.run(cmd) },
	}
	f := cmd.Flags()
	f.StringVar(&r.tariff, "tariff", "", "catalog `file` with the offerings, YAML or JSON")
	f.StringVar(&r.usage, "usage", "", "`file` of usage: CSV, XLSX or JSON; - is standard input")
	f.StringVar(&r.balances, "balances", "", "`file` of starting balances: CSV, XLSX or JSON")
	f.StringSliceVar(&r.tables, "table", nil, tableHelp)
	AddTableEncoding(cmd)
	f.StringSliceVar(&r.taxes, "tax", nil, "tax rate as `code=percentage`, such as STD=20%; --json then shows the tax included in each cost")
	f.BoolVar(&r.explain, "explain", false, "explain how each price was computed")
	f.StringVar(&r.lang, "lang", string(why.English), "`language` of the explanations: en, ru or ar")
	f.BoolVar(&r.json, "json", false, "print each result as one line of JSON")
	cli.AddTableFlags(cmd, &r.reading)
	for _, name := range []string{"tariff", "usage"} {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err) // a flag of this name is defined above
		}
	}
	return cmd
}

func (r *rateFlags) run(cmd *cobra.Command) error {
	lang := why.Language(r.lang)
	if !slices.Contains(why.Languages(), lang) {
		return exitcode.Misuse("--lang is %q: use en, ru or ar", r.lang)
	}
	if err := cli.CheckTableFlags(r.reading); err != nil {
		return err
	}
	tables, err := loadSharedTables(cmd, r.tables)
	if err != nil {
		return err
	}
	taxes := map[string]tariff.Percent{}
	for _, pair := range r.taxes {
		code, text, _ := strings.Cut(pair, "=")
		ppm, err := sheet.ParsePercent(text)
		if code == "" || err != nil {
			return exitcode.Misuse("--tax is %q: write a code and its rate, such as STD=20%%", pair)
		}
		taxes[code] = tariff.Percent(ppm)
	}
	offerings, err := readSheet(cmd, r.tariff, tables)
	if err != nil {
		return faulty(r.tariff, err)
	}
	t, err := trial.New(offerings, tables)
	if err != nil {
		return exitcode.Check("%w", err)
	}
	for _, w := range toldOf(cmd, r.tariff, tables, offerings, (*tariff.Offering).Warnings) {
		if strings.Contains(w.Path, "allowances[") { // who pays is not as one would think
			fmt.Fprintln(cmd.ErrOrStderr(), remark("warning", w))
		}
	}
	if !r.explain && !r.json {
		lang = "" // the sums alone
	}
	return r.stream(cmd, t, trial.Output{Language: lang, Taxes: taxes})
}

func after(gap, s string) string {
	if s == "" {
		return ""
	}
	return gap + s
}

// payers tells who paid, and what has an end what is left of it.
func payers(x *trial.Rated) string {
	var paid []string
	for _, p := range x.Payments {
		amount, left := p.Amount, p.Left
		if p.Unit == tariff.Money {
			amount += " " + x.Currency
			left += after(" ", x.Currency)
		}
		text := amount + " from " + p.Balance
		if p.Left != "" {
			text += ", which has " + left + " left"
		}
		paid = append(paid, text)
	}
	return strings.Join(paid, "; ")
}

// balances is the line of an event that asks for them.
func balances(x *trial.Rated) string {
	var list []string
	for _, l := range x.Balances {
		money := ""
		if l.Unit == tariff.Money {
			money = " " + x.Currency
		}
		text := l.Balance
		if l.Left != "" {
			text += " " + l.Left + money
		}
		if l.Owed != "" {
			text += ", owed " + l.Owed + money
		}
		list = append(list, text+after(" from ", l.From)+after(" until ", l.Expires))
	}
	return strings.Join(list, "; ")
}

func (r *rateFlags) line(b *bufio.Writer, x *trial.Rated) {
	if len(x.Balances) > 0 {
		fmt.Fprintf(b, "%s%s  balances: %s\n", x.Start, after(" ", oneLine(x.Subscription)), balances(x))
		return
	}
	what := x.Usage + after(" ", x.Quantity) + after(" to ", x.Zone)
	if x.Event != "" {
		what = x.Event + after(" ", x.Usage) + after(" ", x.Quantity) + after(" from ", x.From) + after(" to ", x.Until) + after(", ", x.Part)
	}
	fmt.Fprintf(b, "%s%s  %s: %s %s", x.Start, after(" ", oneLine(x.Subscription)), what, x.CostText, x.Currency)
	if paid := payers(x); paid != "" {
		fmt.Fprintf(b, " (%s)", paid)
	}
	for _, o := range x.Promotions {
		if o.Gives != "" {
			fmt.Fprintf(b, "; %s gives %s to %s", o.Name, o.Amount, o.Gives)
		} else {
			fmt.Fprintf(b, "; %s -%s", o.Name, cmp.Or(o.Amount, o.Percent))
		}
	}
	for _, p := range x.Lapsed {
		fmt.Fprintf(b, "; %s %s not refunded to %s, which has expired", p.Amount, x.Currency, p.Balance)
	}
	for _, more := range []struct{ form, text string }{{"; %s is paid for", x.Paid}, {"; refused: %s", x.Refused}, {"; overrun %s", x.Overrun}, {"; raised %s", strings.Join(x.Raised, ", ")}, {"; profile %s", x.Profile}, {"; no service: %s", x.Barred}} {
		if more.text != "" {
			fmt.Fprintf(b, more.form, more.text)
		}
	}
	fmt.Fprintln(b)
	if !r.explain {
		return
	}
	for _, p := range x.Pieces {
		fmt.Fprintf(b, "    %s: %s\n", p.Rule, p.Why)
	}
}

// ratable checks what only an offering's plan shows.
func ratable(tables map[string]*rating.Prefixes) func(*tariff.Offering) error {
	return func(o *tariff.Offering) error {
		for i := range o.Usage {
			if name := o.Usage[i].Table; name != "" && tables[name] == nil {
				return &tariff.Fault{Path: fmt.Sprintf("usage[%d].table", i), Value: name, Remedy: "say which file has this table: --table " + name + "=FILE"}
			}
		}
		err := trial.Check(o, tables)
		if err != nil && len(tariff.Faults(err)) == 0 {
			return errors.Join(&tariff.Fault{Path: "usage", Value: err.Error(), Remedy: "correct the component"})
		}
		return err
	}
}
