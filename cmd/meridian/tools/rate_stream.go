package tools

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/format/sheet"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

// maxPipedBytes bounds usage from a pipe, which is copied to a temporary file because it is read twice.
const maxPipedBytes = 4 << 30

// usageFiles are the open inputs of `rate` and `catalog simulate`.
type usageFiles struct {
	usage    trial.File
	balances *trial.File
	open     []*os.File
}

func openUsageFiles(cmd *cobra.Command, usage, balances string, options tabular.Options) (*usageFiles, error) {
	if usage == "-" && balances == "-" {
		return nil, exitcode.Misuse("--usage and --balances cannot both be standard input")
	}
	files := &usageFiles{}
	data, err := files.seekable(cmd, usage)
	files.usage = trial.File{Name: usage, Data: data, Options: options}
	if err == nil && balances != "" {
		options.Sheet = "" // it names the worksheet of the usage
		data, err = files.seekable(cmd, balances)
		files.balances = &trial.File{Name: balances, Data: data, Options: options}
	}
	if err != nil {
		files.close()
		return nil, interruptedOr(cmd, exitcode.Misuse("%w", err))
	}
	return files, nil
}

func (u *usageFiles) seekable(cmd *cobra.Command, name string) (io.ReadSeeker, error) {
	from := cmd.InOrStdin()
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		u.open = append(u.open, f)
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			return f, nil
		}
		from = f
	}
	copied, err := os.CreateTemp("", "meridian-usage-")
	if err != nil {
		return nil, fmt.Errorf("make a temporary copy of %s (TMPDIR names the directory): %w", name, err)
	}
	u.open = append(u.open, copied)
	if err := os.Remove(copied.Name()); err != nil { // it lasts while it is open
		return nil, err
	}
	n, err := io.Copy(copied, io.LimitReader(tabular.Interruptible(cmd.Context(), from), maxPipedBytes+1))
	if err == nil && n > maxPipedBytes {
		err = fmt.Errorf("more than %d GiB came through the pipe: save the usage to a file and name that", maxPipedBytes>>30)
	}
	return copied, err
}

func (u *usageFiles) close() {
	for _, f := range u.open {
		_ = f.Close() // nothing in them needs to last
	}
}

// interruptedOr replaces an error that Ctrl-C has caused with a plain message.
func interruptedOr(cmd *cobra.Command, err error) error {
	if err != nil && cmd.Context().Err() != nil {
		return exitcode.Check("interrupted before the end of the usage")
	}
	return err
}

// usageError gives an error of reading or rating its exit status, and names the file that is at fault.
func usageError(cmd *cobra.Command, err error) error {
	if list, ok := errors.AsType[sheet.Faults](err); ok {
		err = faulty(list[0].File, err)
	} else if err != nil {
		err = exitcode.Check("%w", err)
	}
	return interruptedOr(cmd, err)
}

func printUsageWarnings(stderr io.Writer, list sheet.Faults) {
	for _, w := range list {
		value := ""
		if w.Value != "" {
			value = strconv.Quote(w.Value) + " "
		}
		_, _ = fmt.Fprintf(stderr, "%s: warning: %s%s: %s\n", w.Where(), value, w.What, w.Remedy)
	}
}

// loadUsage reads usage and balances into memory. The offerings supply the time zone of local times.
func loadUsage(
	cmd *cobra.Command, offerings []tariff.Offering, tables map[string]*rating.Prefixes, usage, balances string,
	options tabular.Options,
) (*trial.Input, error) {
	if err := cli.CheckTableFlags(options); err != nil {
		return nil, err
	}
	t, err := trial.New(offerings, tables)
	if err != nil {
		return nil, exitcode.Check("%w", err)
	}
	files, err := openUsageFiles(cmd, usage, balances, options)
	if err != nil {
		return nil, err
	}
	defer files.close()
	in, err := t.Load(cmd.Context(), files.usage, files.balances)
	if err == nil {
		printUsageWarnings(cmd.ErrOrStderr(), t.Warnings())
	}
	return in, usageError(cmd, err)
}

// stream rates the usage and prints each result as it comes. It prints totals only if the file was read to its end.
func (r *rateFlags) stream(cmd *cobra.Command, t *trial.Trial, output trial.Output) error {
	files, err := openUsageFiles(cmd, r.usage, r.balances, r.reading)
	if err != nil {
		return err
	}
	defer files.close()
	if files.balances != nil {
		if err := t.StartFile(cmd.Context(), *files.balances); err != nil {
			return usageError(cmd, err)
		}
	}
	out := bufio.NewWriterSize(cmd.OutOrStdout(), 64<<10)
	encoder, totals := json.NewEncoder(out), &usageTotals{index: map[[2]string]int{}}
	output.Emit = func(x *trial.Rated) error {
		if r.json {
			return encoder.Encode(x)
		}
		r.line(out, x)
		return totals.add(x)
	}
	complete, err := t.RateFile(cmd.Context(), files.usage, output)
	if complete {
		for _, sum := range totals.list {
			_, _ = fmt.Fprintf(out, "total%s: %s %s\n", after(" ", oneLine(sum.subscription)), sum.cost, sum.currency)
		}
	}
	if err := out.Flush(); err != nil {
		return exitcode.Check("print: %w", err)
	}
	if complete {
		printUsageWarnings(cmd.ErrOrStderr(), t.Warnings())
	}
	if n, line := t.Disorder(); n > 0 {
		_, _ = fmt.Fprintf(cmd.ErrOrStderr(), "%s:%d:1: start: warning: "+
			"this is more than a day before an event above it (%s): balances and periods follow the order of the rows, so sort them by start\n",
			r.usage, line, plural(n, "such event"))
	}
	return usageError(cmd, err)
}

// usageTotals sums costs by subscription and currency, in the order of their first row.
type usageTotals struct {
	index map[[2]string]int
	list  []usageTotal
}

type usageTotal struct {
	subscription, currency string
	cost                   money.Amount
}

func (t *usageTotals) add(x *trial.Rated) error {
	key := [2]string{x.Subscription, x.Currency}
	i, seen := t.index[key]
	if !seen {
		i, t.index[key] = len(t.list), len(t.list)
		t.list = append(t.list, usageTotal{subscription: x.Subscription, currency: x.Currency})
	}
	sum, err := money.Add(t.list[i].cost, x.Cost)
	if err != nil {
		return fmt.Errorf("the total of %q is too large: %w", x.Subscription, err)
	}
	t.list[i].cost = sum
	return nil
}

// oneLine quotes a name that has line breaks or other control characters, so that it cannot pass for output.
func oneLine(name string) string {
	if strings.ContainsFunc(name, unicode.IsControl) {
		return strconv.Quote(name)
	}
	return name
}
