package web

import (
	"context"
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/web/lang"
)

// None stands for a value that is absent.
const None = "–"

var decimalPattern = regexp.MustCompile(`^([-+]?)([0-9]+)(?:\.([0-9]+))?$`)

// Decimal formats a decimal string such as "-1234.5". It never rounds. Other text is returned as it is.
func Decimal(ctx context.Context, value string) string {
	text := localDecimal(ctx, value)
	if strings.HasPrefix(value, "-") || strings.HasPrefix(value, "+") {
		return LTR(ctx, text)
	}
	return text
}

func localDecimal(ctx context.Context, value string) string {
	parts := decimalPattern.FindStringSubmatch(value)
	if parts == nil {
		return value
	}
	group, point := ",", "."
	if lang.Of(LocaleOf(ctx).Language).Text(lang.DecimalContext, ".") == "," {
		group, point = "\u00a0", ","
	}
	var b strings.Builder
	b.WriteString(strings.Replace(parts[1], "-", "−", 1))
	for i, digit := range parts[2] {
		if i > 0 && (len(parts[2])-i)%3 == 0 {
			b.WriteString(group)
		}
		b.WriteRune(digit)
	}
	if parts[3] != "" {
		b.WriteString(point + parts[3])
	}
	return b.String()
}

// Money formats an amount as "−1,259.80 EUR", rounded by [money.Currency.Show]. Without a currency, it keeps the
// decimals that it is given. An empty amount, as in a field that the user may not see, gives None.
func Money(ctx context.Context, amount, currency string) string {
	if _, err := money.Parse(strings.TrimPrefix(amount, "+")); err != nil && currency != "" && decimalPattern.MatchString(amount) {
		sum, _ := new(big.Rat).SetString(amount) // a report's sum beyond 64 bits; FloatString rounds as Show does
		amount = sum.FloatString(money.Currency(currency).Places())
	}
	return withCurrency(ctx, written(amount, currency, money.Currency.Show), currency)
}

// Price is Money for a unit price or a step of a calculation. It never rounds.
func Price(ctx context.Context, amount, currency string) string {
	return withCurrency(ctx, written(amount, currency, money.Currency.Exact), currency)
}

// written writes a decimal in its currency's way, and keeps a plus sign. Other text is returned as it is.
func written(amount, currency string, write func(money.Currency, money.Amount) string) string {
	digits := strings.TrimPrefix(amount, "+")
	a, err := money.Parse(digits)
	if err != nil || currency == "" {
		return amount
	}
	return strings.TrimSuffix(amount, digits) + write(money.Currency(currency), a)
}

func withCurrency(ctx context.Context, amount, currency string) string {
	if amount == "" {
		return None
	}
	return LTR(ctx, strings.TrimSpace(localDecimal(ctx, amount)+" "+currency))
}

// Number formats an integer with grouped digits.
func Number[I ~int | ~int32 | ~int64 | ~uint32 | ~uint64](ctx context.Context, n I) string {
	return Decimal(ctx, fmt.Sprintf("%d", n))
}

// Bytes formats a volume in decimal units, as "1.5 GB".
func Bytes[I ~int | ~int64 | ~uint64](ctx context.Context, n I) string {
	return scaled(ctx, float64(n), Mark("B"), Mark("kB"), Mark("MB"), Mark("GB"), Mark("TB"), Mark("PB"))
}

// Speed formats bits per second, as "100 Mbit/s".
func Speed[I ~int | ~int64 | ~uint64](ctx context.Context, bitsPerSecond I) string {
	return scaled(ctx, float64(bitsPerSecond), Mark("bit/s"), Mark("kbit/s"), Mark("Mbit/s"), Mark("Gbit/s"))
}

func scaled(ctx context.Context, value float64, units ...string) string {
	for len(units) > 1 && max(value, -value) >= 999.5 {
		value, units = value/1000, units[1:]
	}
	decimals := 1
	if max(value, -value) >= 100 {
		decimals = 0
	}
	digits := strings.TrimSuffix(strconv.FormatFloat(value, 'f', decimals, 64), ".0")
	return Decimal(ctx, digits) + " " + T(ctx, units[0])
}

func monthName(code string, m time.Month, short bool) string {
	if short {
		return lang.Of(code).Text("format: month after a day", m.String()[:3])
	}
	return lang.Of(code).Text("format: month", m.String())
}

// Date formats the day of t in the reader's zone, as "24 Dec", with the year unless it is the current one.
func Date(ctx context.Context, t time.Time) string {
	if t.IsZero() {
		return None
	}
	return calendarDay(ctx, t.In(LocaleOf(ctx).Zone))
}

// Day formats a calendar day given as "2026-12-24", which belongs to no zone. Other text is returned as it is.
func Day(ctx context.Context, day string) string {
	t, err := time.Parse(time.DateOnly, day)
	if err != nil {
		return day
	}
	return calendarDay(ctx, t)
}

func calendarDay(ctx context.Context, t time.Time) string {
	l := LocaleOf(ctx)
	text := fmt.Sprintf("%d %s", t.Day(), monthName(l.Language, t.Month(), true))
	if t.Year() != l.Now.In(l.Zone).Year() {
		text += " " + strconv.Itoa(t.Year())
	}
	return text
}

// Month formats the month of t in the reader's zone, as "March 2024".
func Month(ctx context.Context, t time.Time) string {
	if t.IsZero() {
		return None
	}
	l := LocaleOf(ctx)
	t = t.In(l.Zone)
	return fmt.Sprintf("%s %d", monthName(l.Language, t.Month(), false), t.Year())
}

// Clock formats the time of day of t in the reader's zone, as "10:41".
func Clock(ctx context.Context, t time.Time) string { return t.In(LocaleOf(ctx).Zone).Format("15:04") }

// DateTime formats t as "Today 10:41" or "24 Dec 10:41".
func DateTime(ctx context.Context, t time.Time) string { return dayAndTime(ctx, t, "15:04") }

// Timestamp is DateTime with seconds, for logs.
func Timestamp(ctx context.Context, t time.Time) string { return dayAndTime(ctx, t, "15:04:05") }

func dayAndTime(ctx context.Context, t time.Time, layout string) string {
	if t.IsZero() {
		return None
	}
	l := LocaleOf(ctx)
	t = t.In(l.Zone)
	if t.Format(time.DateOnly) == l.Now.In(l.Zone).Format(time.DateOnly) {
		return T(ctx, "Today") + " " + t.Format(layout)
	}
	return Date(ctx, t) + " " + t.Format(layout)
}

// Duration formats d as "45 s", "14 min", "3 h 5 min" or "16 days".
func Duration(ctx context.Context, d time.Duration) string {
	d = d.Abs()
	unit := func(n time.Duration, name string) string { return Number(ctx, n) + " " + name }
	switch minutes := d % time.Hour / time.Minute; {
	case d < time.Minute:
		return unit(d/time.Second, T(ctx, "s"))
	case d < time.Hour:
		return unit(minutes, T(ctx, "min"))
	case d < 10*time.Hour && minutes > 0:
		return unit(d/time.Hour, T(ctx, "h")) + " " + unit(minutes, T(ctx, "min"))
	case d < 48*time.Hour:
		return unit(d/time.Hour, T(ctx, "h"))
	}
	return N(ctx, d/(24*time.Hour), "{n} day", "{n} days")
}

// Ago formats t relative to now, as "2 min ago" or "in 3 h".
func Ago(ctx context.Context, t time.Time) string {
	switch d := LocaleOf(ctx).Now.Sub(t); {
	case t.IsZero():
		return T(ctx, "never")
	case d.Abs() < 5*time.Second:
		return T(ctx, "just now")
	case d < 0:
		return T(ctx, "in {duration}", Duration(ctx, d))
	default:
		return T(ctx, "{duration} ago", Duration(ctx, d))
	}
}
