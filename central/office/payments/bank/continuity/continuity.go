// Package continuity finds missing bank statements, by their balances or else their days.
package continuity

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs/monthend"
	"meridian/internal/format/bankfile"
	"meridian/internal/pure/money"
)

// quietDays is how long before a month's end an account's newest statement may end. Banks issue none on closed days.
const quietDays = 3

// file is the part of an import's summary that is needed here.
type file struct {
	Format     string             `json:"format"`
	Statements []bankfile.Summary `json:"statements"`
}

// statement has the days and balances of one statement. A balance is empty if the file has none.
type statement struct {
	from, to, opening, closing string
	numbered                   bool // the bank chose its days, so it overlaps no other
}

type account struct{ name, currency string }

// Month is what the statements say of a month.
type Month struct {
	Gaps     []monthend.CheckRow
	Balances map[string]Balances // by currency; absent if one of its statements has none
}

// Balances are the sums over all bank accounts, before their first statement of a month and after their last.
type Balances struct{ Opening, Closing money.Amount }

// Read examines the statements of the month that begins on a day.
func Read(ctx context.Context, tx store.Tx, first time.Time) (Month, error) {
	files, err := db.Values[file](ctx, tx, "read the statements' balances",
		`SELECT summary::JSONB FROM bank_imports WHERE state <> 'draft'`)
	return Month{missing(files, first), balances(files, first)}, err
}

func balances(files []file, first time.Time) map[string]Balances {
	firstDay, lastDay := first.Format(time.DateOnly), first.AddDate(0, 1, -1).Format(time.DateOnly)
	sums, unknown := map[string]Balances{}, map[string]bool{}
	for a, list := range byAccount(files) {
		list = slices.DeleteFunc(list, func(s statement) bool { return s.to < firstDay || s.from > lastDay })
		if len(list) == 0 {
			continue
		}
		oldest, newest := ends(list)
		opening, noOpening := money.Parse(oldest.opening)
		closing, noClosing := money.Parse(newest.closing)
		unknown[a.currency] = unknown[a.currency] || noOpening != nil || noClosing != nil
		sums[a.currency] = Balances{sums[a.currency].Opening + opening, sums[a.currency].Closing + closing}
	}
	maps.DeleteFunc(sums, func(currency string, _ Balances) bool { return unknown[currency] })
	return sums
}

// ends returns the first and the last statement. The pages of one day are in the order of their balances.
func ends(list []statement) (oldest, newest statement) {
	oldest, newest = list[0], list[0]
	for range list {
		for _, s := range list {
			if s.from == oldest.from && s.closing == oldest.opening && s.to <= oldest.from {
				oldest = s
			}
			if s.to > newest.to || s.to == newest.to && s.opening == newest.closing && s.from >= newest.to {
				newest = s
			}
		}
	}
	return oldest, newest
}

func missing(files []file, first time.Time) (rows []monthend.CheckRow) {
	all := byAccount(files)
	order := func(a, b account) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.currency, b.currency))
	}
	for _, a := range slices.SortedFunc(maps.Keys(all), order) {
		rows = append(rows, a.gaps(all[a], first)...)
		rows = append(rows, a.uncoveredDays(all[a], first)...)
		rows = append(rows, a.earlyEnd(all[a], first)...)
	}
	return rows
}

// byAccount sorts each account's statements by their days. It leaves out repeats, and intraday reports.
func byAccount(files []file) map[account][]statement {
	all := map[account][]statement{}
	for _, f := range files {
		formats := slices.DeleteFunc(strings.Split(f.Format, ", "), bankfile.Intraday)
		numbered := slices.Contains(formats, bankfile.MT940) || slices.Contains(formats, bankfile.Camt053)
		for _, s := range f.Statements {
			if len(formats) == 0 || s.From == "" || s.To == "" {
				continue
			}
			a := account{bankfile.Compact(s.Account), s.Currency}
			all[a] = append(all[a], statement{s.From, s.To, orEmpty(s.Opening), orEmpty(s.Closing), numbered})
		}
	}
	for a, list := range all {
		slices.SortFunc(list, func(x, y statement) int {
			return cmp.Or(cmp.Compare(x.from, y.from), cmp.Compare(x.to, y.to), cmp.Compare(x.opening, y.opening),
				cmp.Compare(x.closing, y.closing))
		})
		all[a] = slices.Compact(list)
	}
	return all
}

func orEmpty(balance *string) string {
	if balance == nil {
		return ""
	}
	return *balance
}

// gaps lists the statements that do not open with the balance before them, where the days between touch the month.
func (a account) gaps(list []statement, first time.Time) (rows []monthend.CheckRow) {
	firstDay, lastDay := first.Format(time.DateOnly), first.AddDate(0, 1, -1).Format(time.DateOnly)
	for i, s := range list {
		if s.from < firstDay || s.opening == "" {
			continue
		}
		before, found := preceding(list[:i], s)
		if !found || before.to >= lastDay && s.from > lastDay || a.continues(list, i, before.to) {
			continue
		}
		opening, _ := money.Parse(s.opening) // the import wrote both
		closing, _ := money.Parse(before.closing)
		row := monthend.CheckRow{Kind: "statement_gap", ID: a.name, Since: before.to, Day: s.from,
			Amount: money.Currency(a.currency).Exact(opening - closing), Currency: a.currency}
		if !slices.Contains(rows, row) {
			rows = append(rows, row)
		}
	}
	return rows
}

// uncoveredDays lists the long breaks between statements that have no balances to compare. Such a file's days are those of
// its transactions, so a weekend is no break.
func (a account) uncoveredDays(list []statement, first time.Time) (rows []monthend.CheckRow) {
	firstDay, lastDay := first.Format(time.DateOnly), first.AddDate(0, 1, -1).Format(time.DateOnly)
	before := list[0]
	for _, s := range list[1:] {
		end, _ := time.Parse(time.DateOnly, before.to) // the import wrote it
		broken := s.from > end.AddDate(0, 0, 1+quietDays).Format(time.DateOnly)
		if broken && (before.closing == "" || s.opening == "") && s.from > firstDay && before.to < lastDay {
			rows = append(rows, monthend.CheckRow{Kind: "uncovered_days", ID: a.name, Since: before.to, Day: s.from, Currency: a.currency})
		}
		if s.to >= before.to {
			before = s
		}
	}
	return rows
}

// preceding returns the statement that reaches furthest among those that begin before s. It finds none if that one has no
// closing balance, or overlaps s: the two balances are then of different moments.
func preceding(earlier []statement, s statement) (before statement, found bool) {
	for _, p := range earlier {
		further := p.to > before.to || p.to == before.to && p.closing != ""
		if p.from < s.from && further {
			before = p
		}
	}
	overlaps := before.to > s.from || before.to == s.from && (!before.numbered || !s.numbered)
	return before, before.closing != "" && !overlaps
}

// continues reports whether another statement closes, on a day from since on, with the opening balance of list[i].
// The pages of one day come in no known order. Files that name no account may be of several, so any earlier day will do.
func (a account) continues(list []statement, i int, since string) bool {
	for j, p := range list {
		inTime := p.to <= list[i].from && (p.to >= since || a.name == "")
		if j != i && inTime && p.closing == list[i].opening {
			return true
		}
	}
	return false
}

// earlyEnd reports statements that stop in the month or the one before. No later opening balance can show that gap.
func (a account) earlyEnd(list []statement, first time.Time) []monthend.CheckRow {
	newest := slices.MaxFunc(list, func(x, y statement) int { return cmp.Compare(x.to, y.to) })
	inUse := newest.to >= first.AddDate(0, -1, 0).Format(time.DateOnly)
	complete := newest.to >= first.AddDate(0, 1, -1-quietDays).Format(time.DateOnly)
	if !inUse || complete {
		return nil
	}
	return []monthend.CheckRow{{Kind: "last_statement", ID: a.name, Day: newest.to, Currency: a.currency}}
}
