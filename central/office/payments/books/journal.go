package books

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

type journalQuery struct {
	api.Page
	DateRange
	Account  string `doc:"An account with its sub-accounts, or one sub-account such as liability/prepaid:ID." json:"-" maxLength:"300" query:"account"`
	Owner    string `doc:"Only the sub-accounts of this customer account or partner." json:"-" maxLength:"300" query:"owner"`
	Kind     string `doc:"The kind of journal, such as deposit or charge." json:"-" maxLength:"100" query:"kind"`
	Region   string `json:"-" maxLength:"100" query:"region"`
	Currency string `json:"-" maxLength:"10" query:"currency"`
	Source   string `doc:"Only this journal." json:"-" maxLength:"400" query:"source"`

	WithoutMonthEnd bool `doc:"Leave out the month-end entries." json:"-" query:"without_month_end"`
}

// JournalLine is what one journal posted to one account.
type JournalLine struct {
	Day      string `doc:"The booking date." json:"day"`
	Dated    string `doc:"When it happened. It is before day if that month was closed." json:"dated"`
	Source   string `doc:"The journal, such as payment/ID. summary/… sums a region's entries of one day and kind." json:"source"`
	Kind     string `json:"kind"`
	Region   string `json:"region,omitempty"`
	Account  string `json:"account"`
	Name     string `json:"name"`
	Currency string `json:"currency"`
	Debit    string `json:"debit"`
	Credit   string `json:"credit"`
}

func (s *service) journal(ctx context.Context, _ *api.Call, in journalQuery) (Report[JournalLine], error) {
	out, err := begin[JournalLine](ctx, s, in.DateRange)
	after := JournalLine{Day: out.From}
	if err != nil {
		return out, err
	}
	if err := db.ParseCursor(in.After, &after.Day, &after.Source, &after.Account, &after.Currency); err != nil {
		return out, err
	}
	if !isDay(after.Day) {
		return out, fault.Bad("after", in.After, "this is not a cursor of the journal", "use next of the previous page")
	}
	type row struct {
		JournalLine
		DebitSum, CreditSum sum
	}
	var closed string
	rows, err := store.Read(ctx, s.Reports, "books.journal", func(ctx context.Context, tx store.Tx) (_ []row, err error) {
		if closed, err = lastClosed(ctx, tx); err != nil {
			return nil, err
		}
		out.setClosed(closed)
		booked, err := in.bookedDays(ctx, tx, DateRange{out.From, out.Through})
		if err != nil {
			return nil, err
		}
		return db.Rows[row](ctx, tx, "list the journal",
			`SELECT day, dated, source, kind, region, account, currency, debit::TEXT AS debit_sum, credit::TEXT AS credit_sum
			FROM book_lines WHERE (day, source, account, currency) > ($1, $2, $3, $4) AND day >= $5 AND day <= $6
				AND $7::TEXT IN ('', account, split_part(account, ':', 1)) AND split_part($7::TEXT, ':', 2) IN ('', owner) AND $8::TEXT IN ('', owner)
				AND $9::TEXT IN ('', kind) AND $10::TEXT IN ('', region) AND $11::TEXT IN ('', currency) AND $12::TEXT IN ('', source)
			ORDER BY day, source, account, currency LIMIT $13`, after.Day, after.Source, after.Account, after.Currency, booked.From, booked.Through,
			in.Account, in.Owner, in.Kind, in.Region, strings.ToUpper(in.Currency), in.Source, in.Limit+1)
	})
	if err != nil {
		return out, err
	}
	lines := db.Column(rows, func(r row) JournalLine {
		r.Debit, r.Credit = r.DebitSum.text(r.Currency), r.CreditSum.text(r.Currency)
		return r.JournalLine
	})
	dates := DateRange{max(after.Day, out.From), out.Through}
	if len(lines) > in.Limit { // later entries are on a later page
		dates.Through = lastEntryDay(lines[in.Limit])
	}
	if in.admitsEntries() && hasEntries(dates, s.today(), closed) {
		ends, err := s.monthEnds(ctx, dates, endsWait)
		if err != nil {
			return out, err
		}
		out.Behind = out.Behind || ends.behind
		if lines, err = s.mergeLines(ctx, lines, in.pick(ends.entries(dates.Through), dates.From), after); err != nil {
			return out, err
		}
	}
	names := accountChart(chart())
	for i := range lines {
		lines[i].Name = names.find(lines[i].Account).name
	}
	page := api.ListOf(lines, in.Limit, func(l JournalLine) string {
		return db.Cursor(l.Day, l.Source, l.Account, l.Currency)
	})
	out.Items, out.Next = page.Items, page.Next
	return out, nil
}

// bookedDays narrows a period to the days on which the totals pass the filters, so that a rare kind of journal is not
// searched for among all lines. Both days are empty if there is none.
func (in journalQuery) bookedDays(ctx context.Context, tx store.Tx, dates DateRange) (DateRange, error) {
	type days struct{ First, Last string }
	found, err := db.Row[days](ctx, tx, "find the journal's days", `SELECT coalesce(min(day), '') AS first,
			coalesce(max(day), '') AS last FROM book_totals
		WHERE day BETWEEN $1 AND $2 AND $3::TEXT IN ('', split_part(account, ':', 1)) AND $4::TEXT IN ('', kind)
			AND $5::TEXT IN ('', region) AND $6::TEXT IN ('', currency)`,
		dates.From, dates.Through, rolledUp(in.Account), in.Kind, in.Region, strings.ToUpper(in.Currency))
	return DateRange{found.First, found.Last}, err
}

// admitsEntries reports whether a month-end entry can pass the filters. Those entries have no sub-accounts.
func (in journalQuery) admitsEntries() bool {
	ofOwner := in.Owner != "" || strings.Contains(in.Account, ":")
	ofKind := in.Kind == "" || strings.HasPrefix(in.Kind, "month_end")
	ofSource := in.Source == "" || strings.HasPrefix(in.Source, "summary/")
	return !in.WithoutMonthEnd && !ofOwner && ofKind && ofSource
}

// lastEntryDay returns the last day whose month-end entries can come before a line. Their sources begin with "summary",
// which follows the earlier letters in every collation.
func lastEntryDay(l JournalLine) string {
	if l.Source < "a" || l.Source >= "s" {
		return l.Day
	}
	day, _ := time.Parse(time.DateOnly, l.Day) // the books have only valid days
	return day.AddDate(0, 0, -1).Format(time.DateOnly)
}

// hasEntries reports whether a day of a period may have month-end entries: today, a month's last day, or the first day
// after a closed month, which may have the opening entry.
func hasEntries(dates DateRange, today, lastClosed string) bool {
	month := monthOf(dates.From)
	within := func(day string) bool { return dates.From <= day && day <= dates.Through }
	mayOpen := addMonths(month, -1) <= lastClosed && within(month+"-01")
	return within(today) || within(wholeMonth(month).Through) || mayOpen
}

// pick returns the month-end entries from a day on that pass the filters.
func (in journalQuery) pick(all entries, from string) (out []JournalLine) {
	fits := func(filter, value string) bool { return filter == "" || filter == value }
	for k, amount := range all {
		debit, credit := amount.sides()
		source := strings.TrimSuffix(strings.Join([]string{"summary", k.Region, k.day, k.kind, k.Branch}, "/"), "/")
		if k.Entity != "" {
			source += "/" + k.Entity
		}
		if k.day >= from && fits(in.Account, k.account) && fits(in.Kind, k.kind) && fits(in.Region, k.Region) &&
			fits(strings.ToUpper(in.Currency), k.Currency) && fits(in.Source, source) {
			out = append(out, JournalLine{Day: k.day, Dated: k.day, Source: source, Kind: k.kind, Region: k.Region,
				Account: k.account, Currency: k.Currency, Debit: debit.text(k.Currency), Credit: credit.text(k.Currency)})
		}
	}
	return out
}

// mergeLines has the database sort both lists, because the cursor follows its collation.
func (s *service) mergeLines(ctx context.Context, stored, more []JournalLine, after JournalLine) ([]JournalLine, error) {
	if len(more) == 0 {
		return stored, nil
	}
	all := slices.Concat(stored, more)
	text := func(get func(JournalLine) string) []string { return db.Column(all, get) }
	order, err := store.Read(ctx, s.Reports, "books.merge", func(ctx context.Context, tx store.Tx) ([]int, error) {
		return db.Values[int](ctx, tx, "sort the journal", `SELECT n
			FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[]) WITH ORDINALITY AS t (day, source, account, currency, n)
			WHERE (day, source, account, currency) > ($5, $6, $7, $8) ORDER BY day, source, account, currency`,
			text(func(l JournalLine) string { return l.Day }), text(func(l JournalLine) string { return l.Source }),
			text(func(l JournalLine) string { return l.Account }), text(func(l JournalLine) string { return l.Currency }),
			after.Day, after.Source, after.Account, after.Currency)
	})
	return db.Column(order, func(n int) JournalLine { return all[n-1] }), err
}
