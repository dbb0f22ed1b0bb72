package sheet

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

type suffix struct {
	text   string
	factor int64
}

// Longer suffixes come first: the first that fits is taken.
func sizes() []suffix {
	return []suffix{
		{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40},
		{"KB", 1e3}, {"kB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}, {"B", 1}, {"", 1},
	}
}

func times() []suffix {
	return []suffix{
		{"seconds", 1}, {"second", 1}, {"sec", 1}, {"minutes", 60}, {"minute", 60}, {"min", 60}, {"hours", 3600}, {"hour", 3600}, {"days", 86400}, {"day", 86400},
		{"s", 1}, {"m", 60}, {"h", 3600}, {"d", 86400}, {"", 1},
	}
}

func speeds() []suffix {
	return []suffix{{"kbit", 1e3}, {"Mbit", 1e6}, {"Gbit", 1e9}, {"kbps", 1e3}, {"Mbps", 1e6}, {"Gbps", 1e9}, {"bit", 1}, {"", 1}}
}

func suffixed(s string, list []suffix, what string) (int64, error) {
	for _, x := range list {
		digits, ok := strings.CutSuffix(s, x.text)
		if !ok {
			continue
		}
		whole, frac, _ := strings.Cut(strings.TrimSpace(digits), ".")
		n, err := strconv.ParseInt(whole+frac, 10, 64)
		if err != nil || n < 0 || strings.HasPrefix(digits, "+") || len(frac) > 12 {
			return 0, errors.New("is not " + what)
		}
		parts := int64(1)
		for range frac {
			parts *= 10
		}
		v, err := money.MulDiv(n, x.factor, parts, money.Floor)
		if err != nil {
			return 0, errors.New("is too large")
		}
		if up, _ := money.MulDiv(n, x.factor, parts, money.Ceil); up != v {
			return 0, errors.New("is not a whole number of the smallest unit")
		}
		return v, nil
	}
	return 0, errors.New("is not " + what)
}

func parseSize(s string) (int64, error)    { return suffixed(s, sizes(), "a size") }
func parseSeconds(s string) (int64, error) { return suffixed(s, times(), "a time") }
func parseSpeed(s string) (int64, error) {
	return suffixed(strings.TrimSuffix(s, "/s"), speeds(), "a speed")
}

func parseCount(s string) (int64, error) {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || strings.HasPrefix(s, "+") {
		return 0, errors.New("is not a whole number")
	}
	return n, nil
}

func parseAmount(s string) (int64, error) {
	a, err := decimalOf(s)
	return int64(a), err
}

// decimalOf reads an amount; the error leaves text and remedy to the fault that it is
// for.
func decimalOf(s string) (money.Amount, error) {
	a, err := money.Parse(s)
	var bad *money.SyntaxError
	if errors.As(err, &bad) {
		return 0, errors.New(bad.Why)
	}
	return a, err
}

func parseInstant(s string) (int64, error) {
	t, err := time.Parse(time.RFC3339, s)
	if err != nil {
		return 0, errors.New("is not a date and time")
	}
	return t.Unix(), nil
}

// parseTimeOfDay reads 22:00 or 06:30:15, up to 24:00, into seconds.
func parseTimeOfDay(s string) (int64, error) {
	parts := strings.Split(s, ":")
	if len(parts) < 2 || len(parts) > 3 {
		return 0, errors.New("is not a time of day")
	}
	total, factor := int64(0), int64(3600)
	for i, p := range parts {
		n, err := strconv.ParseUint(p, 10, 8)
		if err != nil || len(p) != 2 && (i > 0 || len(p) != 1) || (i > 0 && n > 59) {
			return 0, errors.New("is not a time of day")
		}
		total, factor = total+int64(n)*factor, factor/60
	}
	if total > 86400 {
		return 0, errors.New("is not a time of day")
	}
	return total, nil
}

// ParsePercent reads a percentage such as 12.5% into parts per million.
func ParsePercent(s string) (int64, error) { return parsePercent(s) }

// parsePercent reads 12.5% into parts per million.
func parsePercent(s string) (int64, error) {
	digits, ok := strings.CutSuffix(s, "%")
	if !ok {
		return 0, errors.New("is not a percentage")
	}
	a, err := money.Parse(strings.TrimSpace(digits))
	if err != nil || a%100 != 0 || a < 0 {
		return 0, errors.New("is not a percentage of at most four decimal places")
	}
	return int64(a) / 100, nil
}

// quantity reads counts of a unit: sizes for bytes, times for seconds, decimals
// for money and other units, whole numbers for events.
func quantity(s string, u tariff.Unit) (int64, error) {
	switch u {
	case tariff.Bytes:
		return parseSize(s)
	case tariff.Seconds:
		return parseSeconds(s)
	case tariff.Money, tariff.Units:
		return parseAmount(s)
	}
	return parseCount(s)
}

// perWord reads a unit that a price may name without a number.
func perWord(s string) string {
	switch s {
	case "event", "message", "unit", "call", "item", "ticket", "SMS", "sms":
		return "1"
	case "":
		return s
	}
	if s[0] < '0' || s[0] > '9' {
		return "1" + s
	}
	return s
}

// parsePrice reads "2.50 per 1GB", "0.10 per minute" or "0.10/min", "0.05" for events and
// other units, or "1.3%" of money.
func parsePrice(s string, u tariff.Unit) (tariff.Price, error) {
	if strings.HasSuffix(s, "%") {
		ppm, err := parsePercent(s)
		if err == nil && u != tariff.Money {
			err = errors.New("is a percentage, which needs unit: money")
		}
		if err != nil {
			return tariff.Price{}, err
		}
		p := tariff.Price{Amount: money.Amount(ppm), Per: int64(tariff.Hundred)}
		for p.Amount%10 == 0 && p.Per > 1 {
			p.Amount, p.Per = p.Amount/10, p.Per/10
		}
		return p, nil
	}
	digits, per, has := strings.Cut(s, " per ")
	if !has {
		digits, per, has = strings.Cut(s, "/")
	}
	a, more, err := fine(strings.TrimSpace(digits))
	if err != nil {
		return tariff.Price{}, err
	}
	if !has {
		if (u == tariff.Bytes || u == tariff.Seconds || u == tariff.Money) && a != 0 {
			return tariff.Price{}, errors.New("has no quantity")
		}
		return tariff.Price{Amount: a, Per: max(u.Scale(), 1) * more}, nil
	}
	n, err := quantity(perWord(strings.TrimSpace(per)), u)
	if err != nil {
		return tariff.Price{}, fmt.Errorf("%q %w", strings.TrimSpace(per), err)
	}
	if n <= 0 {
		return tariff.Price{}, errors.New("is a price for a quantity of zero")
	}
	if n, err = money.MulDiv(n, more, 1, money.Floor); err != nil {
		return tariff.Price{}, errors.New("has too many decimal places for so large a quantity")
	}
	return tariff.Price{Amount: a, Per: n}, nil
}

// fine reads a price's decimal, which may have up to twelve places: it is an amount for
// so many times more.
func fine(s string) (a money.Amount, more int64, err error) {
	more = 1
	if whole, frac, _ := strings.Cut(s, "."); len(frac) > 12 {
		return 0, 0, errors.New("has more than twelve decimal places")
	} else if len(frac) > 6 {
		for range len(frac) - 6 {
			more *= 10
		}
		s = whole + frac[:len(frac)-6] + "." + frac[len(frac)-6:]
	}
	a, err = decimalOf(s)
	return a, more, err
}

// parsePeriod reads "month", "monthly", "1 month", "quarter", "30 days" or "half-month".
func parsePeriod(s string) (tariff.Period, error) {
	count, unit, has := strings.Cut(strings.TrimSpace(s), " ")
	switch s {
	case "quarter", "quarterly":
		return tariff.Period{Unit: tariff.Month, Count: 3}, nil
	case "daily":
		count = string(tariff.Day)
	case "weekly", "monthly", "yearly":
		count = strings.TrimSuffix(count, "ly")
	}
	n := 1
	if has {
		var err error
		if n, err = strconv.Atoi(count); err != nil || n < 1 {
			return tariff.Period{}, errors.New("is not a period")
		}
	} else {
		unit = count
	}
	unit = strings.TrimSpace(unit)
	for _, u := range []tariff.PeriodUnit{tariff.Day, tariff.Week, tariff.HalfMonth, tariff.Month, tariff.Year} {
		if unit == string(u) || unit == string(u)+"s" {
			return tariff.Period{Unit: u, Count: n}, nil
		}
	}
	return tariff.Period{}, errors.New("is not a period")
}

// parseRatio reads "3/2", "2" or "1.5".
func parseRatio(s string) (tariff.Ratio, error) {
	if num, den, has := strings.Cut(s, "/"); has {
		n, err1 := parseCount(strings.TrimSpace(num))
		d, err2 := parseCount(strings.TrimSpace(den))
		if err1 != nil || err2 != nil || n <= 0 || d <= 0 {
			return tariff.Ratio{}, errors.New("is not a ratio")
		}
		return tariff.Ratio{Num: n, Den: d}, nil
	}
	a, err := money.Parse(s)
	if err != nil || a <= 0 {
		return tariff.Ratio{}, errors.New("is not a ratio")
	}
	r := tariff.Ratio{Num: int64(a), Den: money.Micro}
	for r.Num%10 == 0 && r.Den > 1 {
		r.Num, r.Den = r.Num/10, r.Den/10
	}
	return r, nil
}

// parseWeekdays reads "sat", "Saturday" or "mon-fri".
func parseWeekdays(s string) ([]tariff.Weekday, error) {
	week := tariff.Weekdays()
	find := func(name string) int {
		return slices.IndexFunc([]string{"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"}, func(day string) bool {
			return len(name) >= 3 && strings.HasPrefix(day, strings.ToLower(name))
		})
	}
	from, to, has := strings.Cut(s, "-")
	if !has {
		to = from
	}
	first, last := find(from), find(to)
	if first < 0 || last < 0 {
		return nil, errors.New("is not a weekday")
	}
	var out []tariff.Weekday
	for i := first; ; i = (i + 1) % 7 {
		out = append(out, week[i])
		if i == last {
			return out, nil
		}
	}
}
