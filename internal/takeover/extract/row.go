package extract

import (
	"cmp"
	"database/sql"
	"fmt"
	"math/big"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// row is the current row of a table. A malformed value reads as zero, and ok then lists the row.
type row struct {
	x       *extraction
	table   *table
	index   map[string]int
	cells   []sql.NullString
	problem string
	listed  bool
}

func (r *row) key() string { return r.cells[0].String }

func (r *row) origin() pack.Origin { return pack.Origin{Source: r.table.name + ":" + r.key()} }

func (r *row) reject(format string, args ...any) {
	r.problem = cmp.Or(r.problem, fmt.Sprintf(format, args...))
}

// ok reports whether the values read so far were good. If not, it lists the row as left out.
func (r *row) ok(account string, amount money.Amount) bool {
	if r.problem != "" && !r.listed {
		r.x.leaveOut(r.origin(), account, amount, "%s", r.problem)
		r.listed = true
	}
	return r.problem == ""
}

// raw returns the stored bytes. It is for keys, and for passwords, which a router sends as they are.
func (r *row) raw(column string) string {
	i, selected := r.index[column]
	if !selected {
		r.x.fail(fmt.Errorf("the reader uses %s.%s without selecting it", r.table.name, column))
	}
	if i < 0 {
		return ""
	}
	if r.table.columns[column].kind == "float" {
		return withoutExponent(r.cells[i].String, 32)
	}
	return r.cells[i].String
}

func (r *row) text(column string) string {
	return strings.TrimSpace(r.x.decode(r.raw(column), r.origin))
}

// remark reads free text, into which a clerk may have typed a card number.
func (r *row) remark(column string) string { return withoutCards(r.text(column)) }

// login reads a login that is carried over.
func (r *row) login(column string) string {
	login := r.text(column)
	if login != strings.TrimSpace(r.raw(column)) {
		r.x.changed(r.origin(), "", loginConverted)
	}
	return login
}

const loginConverted = "the login was converted to UTF-8: its router may have to be reconfigured"

// set reports whether a flag, a code or a reference is other than 0.
func (r *row) set(column string) bool { return r.raw(column) != "" && r.raw(column) != "0" }

func (r *row) number(column string) int64 {
	n, err := strconv.ParseInt(cmp.Or(strings.TrimSpace(r.raw(column)), "0"), 10, 64)
	if err != nil {
		r.reject("%s is %.40q, which is not a whole number", column, r.raw(column))
		return 0
	}
	return n
}

func (r *row) bytes(octets, gigawords string) int64 {
	return r.number(octets) + r.number(gigawords)<<32
}

func (r *row) amount(column string) money.Amount {
	a, ok := r.x.amount(r.raw(column))
	if !ok {
		r.reject("%s is %.40q, which is not an amount", column, r.raw(column))
	}
	return a
}

// decimal takes a comma only where it cannot separate thousands.
var decimal = regexp.MustCompile(`^[-+]?\d{0,30}(\.\d{0,60}|,\d{1,2})?([eE][-+]?\d{1,3})?$`)

// amount rounds once, to six decimals, and keeps count of the dust.
func (x *extraction) amount(text string) (money.Amount, bool) {
	text = cmp.Or(strings.TrimSpace(text), "0")
	if a, err := money.Parse(text); err == nil {
		return a, true
	}
	if !decimal.MatchString(text) {
		return 0, false
	}
	exact, ok := new(big.Rat).SetString(strings.Replace(text, ",", ".", 1))
	if !ok {
		return 0, false
	}
	a, err := money.Parse(exact.FloatString(6))
	if exact.Sub(big.NewRat(int64(a), int64(unit)), exact); err == nil && exact.Sign() != 0 {
		x.rounded++
		x.dust.Add(&x.dust, exact)
	}
	return a, err == nil
}

const unit = money.Amount(1_000_000)

// times returns a × n / d.
func (x *extraction) times(a, n, d money.Amount) money.Amount {
	product, err := money.MulDiv(int64(a), int64(n), int64(d), money.HalfUp)
	if err != nil {
		x.fail(fmt.Errorf("the source's price %v cannot be multiplied by %v: %w", a, n, err))
	}
	return money.Amount(product)
}

// price rounds a price that includes a computed tax to the currency's minor unit.
func (x *extraction) price(net, taxPercent money.Amount) money.Amount {
	if taxPercent == 0 {
		return net
	}
	minor := unit
	for range money.Currency(x.Currency).Places() {
		minor /= 10
	}
	return x.times(net, 100*unit+taxPercent, 100*unit*minor) * minor
}

// taxRate leaves the default tax to a source that adds none, since its prices may include one.
func taxRate(percent money.Amount) string {
	if percent <= 0 || percent > 100*unit {
		return ""
	}
	return percent.String()
}

// time reads a date or a time. MySQL's TIMESTAMP comes in the session's zone, which is UTC.
func (r *row) time(column string) time.Time {
	if r.table.columns[column].kind == "timestamp" {
		return r.parseTime(column, r.raw(column), time.UTC)
	}
	return r.parseTime(column, r.raw(column), r.x.zone)
}

func (r *row) dateAndTime(date, clock string) time.Time {
	if r.raw(date) == "" || r.raw(clock) == "" {
		return r.time(date)
	}
	return r.parseTime(date, r.raw(date)+" "+r.raw(clock), r.x.zone)
}

// parseTime reads a date that does not exist, such as 2019-02-00, as none, and lists that.
func (r *row) parseTime(column, text string, zone *time.Location) time.Time {
	if isZeroDate(text) {
		return time.Time{}
	}
	for _, layout := range []string{time.DateTime, time.DateOnly, time.DateTime + "Z07"} {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil {
			return bounded(t)
		}
	}
	r.x.changed(r.origin(), "", "%s is %.40q, which is not a date, and was read as none", column, text)
	return time.Time{}
}

func isZeroDate(text string) bool {
	return text == "" || strings.HasPrefix(text, "0000-00-00") || strings.HasPrefix(text, "1970-01-01")
}

// bounded keeps 9999-12-31, which stands for never, within four digits in every zone.
func bounded(t time.Time) time.Time { return t.AddDate(min(9998-t.Year(), 0), 0, 0) }

// unix reads seconds. UTM5 writes 2000000000 for never.
func (r *row) unix(column string) time.Time {
	if n := r.number(column); n > 0 && n != 2_000_000_000 && n < 1<<33 {
		return time.Unix(n, 0)
	}
	return time.Time{}
}

func (r *row) address(column string) string { return addressOf(r.text(column)) }

// addressOf reads text, or a signed or unsigned 32-bit number.
func addressOf(text string) string {
	text = strings.TrimSuffix(strings.TrimSuffix(text, "/32"), "/128")
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		text = netip.AddrFrom4([4]byte{byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)}).String()
	}
	if text == "0.0.0.0" {
		return ""
	}
	return text
}

func (x *extraction) midnight(t time.Time) time.Time {
	year, month, day := t.In(x.zone).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, x.zone)
}
