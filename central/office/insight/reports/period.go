package reports

import (
	"cmp"
	"time"

	"meridian/central/base/fault"
	"meridian/internal/web"
)

// period is the days from first up to, but without, end. A day is its date at midnight UTC.
type period struct{ first, end time.Time }

func (p period) last() time.Time { return p.end.AddDate(0, 0, -1) }
func (p period) days() int       { return int((p.end.Unix() - p.first.Unix()) / 86400) }

// monthLayout is the form of a month in rows and keys.
const monthLayout = "2006-01"

func (p period) month() string { return p.first.Format(monthLayout) }

func (p period) wholeMonths() bool { return p.first.Day() == 1 && p.end.Day() == 1 }

func dateOf(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC)
}

func monthOf(day time.Time) time.Time  { return day.AddDate(0, 0, 1-day.Day()) }
func mondayOf(day time.Time) time.Time { return day.AddDate(0, 0, -(int(day.Weekday())+6)%7) }

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

func (s *Service) today() time.Time { return dateOf(s.env.Now().In(s.zone)) }

// midnight is the instant at which a day begins in the installation's zone.
func (s *Service) midnight(day time.Time) time.Time {
	return time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, s.zone)
}

// periodTitle is the English title of a named period.
func periodTitle(name string) string {
	return cmp.Or(map[string]string{
		"last_month": web.Mark("Last month"), "yesterday": web.Mark("Yesterday"), "last_week": web.Mark("Last week"),
		"last_30_days": web.Mark("Last 30 days"), "this_year": web.Mark("This year"),
		"last_12_months": web.Mark("Last 12 months"), "this_quarter": web.Mark("This quarter"),
		"last_quarter": web.Mark("Last quarter"),
	}[name], web.Mark("This month"))
}

func namedPeriod(name string, today time.Time) period {
	month := monthOf(today)
	quarter := month.AddDate(0, -(int(month.Month())-1)%3, 0)
	switch name {
	case "this_quarter":
		return period{quarter, quarter.AddDate(0, 3, 0)}
	case "last_quarter":
		return period{quarter.AddDate(0, -3, 0), quarter}
	case "last_month":
		return period{month.AddDate(0, -1, 0), month}
	case "yesterday":
		return period{today.AddDate(0, 0, -1), today}
	case "last_week":
		return period{mondayOf(today).AddDate(0, 0, -7), mondayOf(today)}
	case "last_30_days":
		return period{today.AddDate(0, 0, -29), today.AddDate(0, 0, 1)}
	case "this_year":
		january := today.AddDate(0, 0, 1-today.YearDay())
		return period{january, january.AddDate(1, 0, 0)}
	case "last_12_months":
		return period{month.AddDate(-1, 0, 0), month}
	}
	return period{month, month.AddDate(0, 1, 0)}
}

func (q *ReportQuery) period(today time.Time) (period, error) {
	if q.From == "" && q.Through == "" {
		return namedPeriod(q.Period, today), nil
	}
	parse := func(field, text string) (time.Time, error) {
		day, err := time.Parse(time.DateOnly, text)
		if text != "" && (err != nil || day.Year() < 1990 || day.Year() > 2200) {
			return day, fault.Bad(field, text, "not a valid date", "write it as YYYY-MM-DD, in the years 1990 to 2200")
		}
		return day, nil
	}
	first, badFirst := parse("from", q.From)
	last, badLast := parse("through", q.Through)
	p := period{first, last.AddDate(0, 0, 1)}
	switch {
	case badFirst != nil || badLast != nil:
		return p, cmp.Or(badFirst, badLast)
	case q.From == "":
		p.first = monthOf(last)
	case q.Through == "":
		p.end = monthOf(first).AddDate(0, 1, 0)
	case p.days() < 1:
		return p, fault.Bad("through", q.Through, "the period ends before it begins", "swap the two dates")
	case p.days() > maxDays:
		return p, fault.Bad("through", q.Through, "the period is longer than ten years", "choose a shorter period")
	}
	return p, nil
}

// previous is as many whole months, or else days, just before p. While p is under way, it is cut to the days so far.
func (p period) previous(today time.Time) period {
	out := period{p.first.AddDate(0, 0, -p.days()), p.first}
	if p.wholeMonths() {
		out.first = p.first.AddDate(p.first.Year()-p.end.Year(), int(p.first.Month()-p.end.Month()), 0)
	}
	if !today.Before(p.first) && today.Before(p.last()) {
		out.end = earlier(out.end, out.first.AddDate(0, 0, period{p.first, today}.days()+1))
	}
	return out
}
