package moneytest

import "time"

// day counts days from 1 January 1970.
type day int

// dayOf is the date of a time in its own zone.
func dayOf(t time.Time) day {
	year, month, date := t.Date()
	return day(time.Date(year, month, date, 0, 0, 0, 0, time.UTC).Unix() / 86400)
}

func (d day) time() time.Time { return time.Unix(int64(d)*86400, 0).UTC() }

func (d day) String() string { return d.time().Format(time.DateOnly) }

// plusMonths is the same day of a later month, or the last day of a shorter one.
func (d day) plusMonths(n int) day {
	year, month, date := d.time().Date()
	in := func(months, date int) day {
		return dayOf(time.Date(year, month+time.Month(months), date, 0, 0, 0, 0, time.UTC))
	}
	return min(in(n, date), in(n+1, 0))
}

// firstOfMonth is the first day of its month.
func (d day) firstOfMonth() day { return d - day(d.time().Day()-1) }

func (d day) start() instant { return instant(d) * oneDay }

// instant counts minutes on the wall clock, so every day is equally long, also when daylight saving begins or ends.
type instant int

const oneDay instant = 24 * 60

func instantOf(t time.Time) instant { return dayOf(t).start() + instant(t.Hour()*60+t.Minute()) }

func (i instant) day() day { return day(i / oneDay) }

func (i instant) plusMonths(n int) instant { return i.day().plusMonths(n).start() + i%oneDay }

func (i instant) String() string { return time.Unix(int64(i)*60, 0).UTC().Format("2006-01-02 15:04") }

// currency has its smallest coin.
type currency struct {
	code string
	coin amount
}

func currencies() []currency {
	return []currency{{"EUR", whole / 100}, {"JPY", whole}, {"BHD", whole / 1000}}
}

// share returns a × n ÷ d in whole coins. A half goes away from zero, or to the even coin.
func (c currency) share(a amount, n, d int64, toEven bool) amount {
	if a < 0 {
		return -c.share(-a, n, d, toEven)
	}
	top, bottom := a*amount(n), c.coin*amount(d)
	coins, twice := top/bottom, top%bottom*2
	if twice > bottom || twice == bottom && (!toEven || coins%2 == 1) {
		coins++
	}
	return coins * c.coin
}

// floor rounds down to a coin.
func (c currency) floor(a amount) amount { return a - (a%c.coin+c.coin)%c.coin }

// rate is a tax rate in thousandths of a percent.
type rate int64

const hundred = 100_000

// taxRate is the rate of a code from a day on.
type taxRate struct {
	code string
	from day
	rate rate
}

// taxTable is in the order of days.
type taxTable []taxRate

func (t taxTable) on(code string, d day) (r rate) {
	for _, x := range t {
		if x.code == code && x.from <= d {
			r = x.rate
		}
	}
	return r
}
