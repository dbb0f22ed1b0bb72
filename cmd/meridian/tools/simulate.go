package tools

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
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

// simulateFlags are the command's flags.
type simulateFlags struct {
	tariff, against, usage, balances string
	tables                           []string
	json, all, fees                  bool
	months                           *trial.Fees // with --fees
	others                           trial.Others
	reading                          tabular.Options
}

func simulateCommand() *cobra.Command {
	var s simulateFlags
	cmd := &cobra.Command{
		Use: "simulate --tariff DRAFT --usage FILE", Short: "Show what past usage would cost under a draft tariff",
		Long: "Rates a usage file (see `meridian rate`) under a draft, and compares the result with the catalog file given by\n" +
			"--against, or else with the usage file's `charged` column. Prints the totals, a histogram of the changes, and\n" +
			"the customers who gain or lose most.\n\n" +
			"The comparison includes overrun and discounts on usage. Fees and other promotions count for subscriptions that\n" +
			"the file activates; --fees adds the recurring fees of the others. If the usage names offerings that the draft\n" +
			"lacks, pass --as or --skip-others. The exit status is 1 if a file or a row has an error.",
		Example: "  meridian catalog example starter > starter.yaml\n" +
			"  meridian catalog example starter --usage > usage.csv\n" +
			"  sed 's/0.01 per MB/0.02 per MB/' starter.yaml > draft.yaml\n" +
			"  meridian catalog simulate --tariff draft.yaml --against starter.yaml --usage usage.csv",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return s.run(cmd) },
	}
	f := cmd.Flags()
	f.StringVar(&s.tariff, "tariff", "", "the draft catalog `file`")
	f.StringVar(&s.against, "against", "", "the catalog `file` to compare with")
	f.StringVar(&s.usage, "usage", "", "`file` of usage, CSV or JSON; - is standard input")
	f.StringVar(&s.balances, "balances", "", "`file` of starting balances, CSV or JSON")
	f.StringSliceVar(&s.tables, "table", nil, tableHelp)
	AddTableEncoding(cmd)
	f.StringVar(&s.others.As, "as", "", "rate usage of offerings that the draft lacks as this `offering` of the draft")
	f.BoolVar(&s.others.Skip, "skip-others", false, "leave out subscriptions of offerings that the draft lacks")
	cmd.MarkFlagsMutuallyExclusive("as", "skip-others")
	f.BoolVar(&s.all, "all", false, "list every customer, not only those who gain and lose most")
	f.BoolVar(&s.fees, "fees", false, "include the recurring fees for the months of the usage (needs --against)")
	f.BoolVar(&s.json, "json", false, "print one JSON object, with every customer")
	cli.AddTableFlags(cmd, &s.reading)
	for _, name := range []string{"tariff", "usage"} {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err) // a flag of this name is defined above
		}
	}
	return cmd
}

func (s *simulateFlags) run(cmd *cobra.Command) error {
	if s.fees && s.against == "" {
		return exitcode.Misuse("--fees needs --against: the charged column has no fees to compare with")
	}
	tables, err := loadSharedTables(cmd, s.tables)
	if err != nil {
		return err
	}
	draft, err := readSheet(cmd, s.tariff, tables)
	if err != nil {
		return faulty(s.tariff, err)
	}
	in, err := loadUsage(cmd, draft, tables, s.usage, s.balances, s.reading)
	if err != nil {
		return err
	}
	draft, backdated := trial.Backdated(draft, in.Usage)
	taken, err := s.others.Take(draft, in.Usage)
	if err != nil {
		return exitcode.Misuse("--as: %w", err)
	}
	if s.fees {
		s.months = trial.FeesOf(taken.Events, &draft[0])
	}
	after, err := s.side(s.tariff, draft, taken.Events, in.Balances, tables)
	if err != nil {
		return err
	}
	var before []trial.Rated
	var against []tariff.Offering
	if s.against != "" {
		if against, err = readSheet(cmd, s.against, tables); err != nil {
			return faulty(s.against, err)
		}
		before, err = s.side(s.against, against, taken.Kept, in.Balances, tables)
	} else if before, err = trial.Charged(s.usage, taken.Kept); err != nil {
		err = faulty(s.usage, err)
	}
	if err != nil {
		return err
	}
	apart := contracts(taken.Events, against, draft, s.fees)
	result, err := trial.Compare(before, after)
	if err != nil {
		return exitcode.Check("%w", err)
	}
	result.Backdated = backdated
	result.As, result.RatedAs, result.LeftOut, result.LeftOutOf = s.others.As, taken.RatedAs, taken.LeftOut, taken.LeftOutOf
	if err := s.print(cmd.OutOrStdout(), result, apart); err != nil {
		return exitcode.Check("print: %w", err)
	}
	return nil
}

// side is what the usage costs by a sheet's offerings.
func (s *simulateFlags) side(file string, offerings []tariff.Offering, events []trial.Event, balances []trial.Balance, tables map[string]*rating.Prefixes) ([]trial.Rated, error) {
	if s.months != nil {
		offerings, events = trial.Standing(offerings), s.months.Events(events)
	} else if !trial.Activates(events) {
		offerings, events = trial.Metered(offerings), trial.Served(offerings, events)
	}
	t, err := trial.New(offerings, tables)
	if err != nil {
		return nil, exitcode.Check("%w", err)
	}
	if err := t.Start(cmp.Or(s.balances, s.usage), balances); err != nil {
		return nil, faulty(cmp.Or(s.balances, s.usage), err)
	}
	rated, err := t.Rate(s.usage, events, why.Language(""))
	if err != nil {
		return nil, faulty(s.usage+" by "+file, err)
	}
	if s.months != nil {
		rated = s.months.Within(rated)
	}
	return rated, nil
}

// widest is the length of the longest bar of the histogram; most is how many customers
// are listed of those who gain most, and of those who lose most, unless all are.
const (
	widest = 40
	most   = 10
)

func (f *simulateFlags) print(out io.Writer, s *trial.Simulation, apart []string) error {
	if f.json {
		return json.NewEncoder(out).Encode(s)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s %s by the draft, %s before; change %s, on average %s each\n", plural(len(s.Customers), "customer"), s.After, s.Currency, s.Before, s.Change, s.Average)
	if f.months != nil {
		months, last := f.months.Months()
		if last != months {
			months += " to " + last
		}
		fmt.Fprintf(&b, "with the fees of %s, as for existing customers\n", months)
	}
	fmt.Fprintf(&b, "%d pay less, %d pay more, %d the same\n\n", s.Gain, s.Lose, s.Same)
	histogram(&b, s.Histogram)
	if s.RatedAs > 0 {
		fmt.Fprintf(&b, "\n%d of %d events are of offerings that the draft lacks, rated as %s\n", s.RatedAs, s.Events, s.As)
	}
	if s.LeftOut > 0 {
		how := "were left out with their subscriptions"
		if s.LeftOut == 1 {
			how = "was left out with its subscription"
		}
		fmt.Fprintf(&b, "\n%s %s: the draft lacks %s\n", plural(s.LeftOut, "event"), how, strings.Join(s.LeftOutOf, ", "))
	}
	if len(s.Backdated) > 0 {
		b.WriteString("\ntakes effect after this usage, and was simulated as if already in force:\n  - " + strings.Join(s.Backdated, "\n  - ") + "\n")
	}
	if len(apart) > 0 {
		why := "as the file activates no subscription (--fees adds the fees)"
		if f.fees {
			why = "as it applies only to new customers or depends on the customer"
		}
		b.WriteString("\nnot in these figures, " + why + ":\n  - " + strings.Join(apart, "\n  - ") + "\n")
	}
	list, hidden := s.Customers, 0
	if !f.all && len(list) > 2*most {
		gain, lose := list[:min(s.Gain, most)], list[len(list)-min(s.Lose, most):]
		list = slices.Concat(gain, lose)
		hidden = len(s.Customers) - len(list)
	}
	if len(list) > 0 {
		fmt.Fprintf(&b, "\n%-24s %14s %14s %14s\n", "customer", "before", "by the draft", "change")
	}
	for _, c := range list {
		fmt.Fprintf(&b, "%-24s %14s %14s %14s\n", cmp.Or(c.Subscription, "(not named)"), c.BeforeText, c.AfterText, c.Change)
	}
	if hidden > 0 {
		fmt.Fprintf(&b, "and %d more: --all lists them\n", hidden)
	}
	_, err := io.WriteString(out, b.String())
	return err
}

// histogram draws the bars from the first to the last that has customers.
func histogram(b *strings.Builder, bars []trial.Bar) {
	high := 1
	for len(bars) > 0 && bars[0].Customers == 0 {
		bars = bars[1:]
	}
	for len(bars) > 0 && bars[len(bars)-1].Customers == 0 {
		bars = bars[:len(bars)-1]
	}
	for _, bar := range bars {
		high = max(high, bar.Customers)
	}
	for _, bar := range bars {
		length := (bar.Customers*widest + high - 1) / high
		fmt.Fprintf(b, "%20s %8d%s\n", bar.Change, bar.Customers, after(" ", strings.Repeat("#", length)))
	}
}

// contracts says what of two sheets is not compared where the file does not tell of
// subscriptions' lives: without the fees what usage does not cost, with them what depends on
// who a customer is.
func contracts(events []trial.Event, before, draft []tariff.Offering, fees bool) (out []string) {
	if trial.Activates(events) {
		return nil
	}
	if len(before) == 0 { // nothing is known of what it was
		for _, o := range draft {
			o.Recurring, o.OneTime, o.Promotions, o.Usage = nil, nil, nil, slices.Clone(o.Usage)
			for i := range o.Usage {
				o.Usage[i].MinPeriod = 0
			}
			before = append(before, o)
		}
	}
	compared := trial.Metered
	if fees {
		compared = trial.Standing
	}
	var in []string
	for _, c := range sheet.Compare(compared(before), compared(draft)) {
		in = append(in, c.Offering+c.Path)
	}
	for _, c := range sheet.Compare(before, draft) {
		if !slices.Contains(in, c.Offering+c.Path) {
			out = append(out, c.Offering+": "+strings.TrimPrefix(c.Says, "a new "))
		}
	}
	return out
}
