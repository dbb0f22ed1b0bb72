package burst

import (
	"context"
	"strings"
	"time"

	"meridian/central/office/customers/offerings/naming"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/web"
)

const textContext = web.Context("burst")

// maxTitle bounds the characters of a component's name in a charge's text, which has at most 500 bytes.
const maxTitle = 60

// words returns a context that translates this package's texts, and shows times in a period's zone.
func (p *BurstPeriod) words(ctx context.Context) context.Context {
	l := web.LocaleOf(ctx)
	l.Context = textContext
	if zone, err := zones.Load("", p.Zone); err == nil {
		l.Zone = zone
	}
	return web.WithLocale(ctx, l)
}

// mbit writes a rate exactly, in Mbit/s.
func mbit(ctx context.Context, bps int64) string {
	digits := strings.TrimSuffix(strings.TrimRight(money.Amount(bps).String(), "0"), ".") // both count millionths
	return web.Decimal(ctx, digits) + "\u00a0" + web.T(ctx, "Mbit/s")
}

// describe is the text of a period's charge, on the statement and the invoice.
func describe(ctx context.Context, language string, p *BurstPeriod, u *tariff.Usage) string {
	ctx = p.words(web.WithLocale(ctx, web.Locale{Language: language}))
	title := []rune(naming.Title(ctx, web.T(ctx, "Burst"), u.Name, u.Names))
	text := web.T(ctx, "{name}, {month}: 95th percentile {percentile}, committed {committed}", string(title[:min(len(title), maxTitle)]),
		web.Month(ctx, p.From), mbit(ctx, p.PercentileBps), mbit(ctx, p.CommittedBps))
	if p.Days < p.MonthDays {
		text = web.T(ctx, "{charge}, days: {days} of {all}", text, web.Number(ctx, p.Days), web.Number(ctx, p.MonthDays))
	}
	return web.Plain(text)
}

// Figure is a period in the reader's language, for a page or a document.
type Figure struct {
	Title, Plan, Days string
	Facts             [][2]string // labels and values
	Method            string
	Chart             web.Chart // download, upload, the committed rate and the percentile, in Mbit/s for each hour
}

// Figure words a period.
func (p *BurstPeriod) Figure(ctx context.Context) Figure {
	ctx = p.words(ctx)
	f := Figure{Title: web.T(ctx, "Burstable line"), Plan: naming.Of(ctx, p.Name, p.Names),
		Days: web.Date(ctx, p.From) + " – " + web.Date(ctx, p.Until.Add(-time.Second)),
		Method: web.T(ctx, "Five-minute samples: {samples}, with traffic: {measured}. "+
			"The highest {dropped} are dropped, and the greater direction counts. The chart shows the highest sample of each hour, in Mbit/s.",
			web.Number(ctx, p.Samples), web.Number(ctx, p.Measured), web.Number(ctx, p.Dropped))}
	committed, percentile, charge := web.T(ctx, "Committed rate"), web.T(ctx, "95th percentile"), web.T(ctx, "Charge for the excess")
	if !p.Closed {
		percentile, charge = web.T(ctx, "95th percentile so far"), web.T(ctx, "Charge if it stays so")
	}
	f.Facts = [][2]string{{committed, mbit(ctx, p.CommittedBps)}, {percentile, mbit(ctx, p.PercentileBps)}, {web.T(ctx, "Excess"), mbit(ctx, p.ExcessBps)}}
	if p.Amount != "" && p.ExcessBps > 0 && p.Days < p.MonthDays {
		f.Facts = append(f.Facts, [2]string{web.T(ctx, "For a whole month"), web.Price(ctx, p.Whole, p.Currency)},
			[2]string{web.T(ctx, "Days charged"), web.T(ctx, "{days} of {all}", web.Number(ctx, p.Days), web.Number(ctx, p.MonthDays))})
	}
	if p.Amount != "" {
		f.Facts = append(f.Facts, [2]string{charge, web.Money(ctx, p.Amount, p.Currency)})
	}
	f.Chart = web.Chart{Title: f.Title, Series: []web.Series{{Name: web.T(ctx, "Download"), Tone: web.Info}, {Name: web.T(ctx, "Upload"), Tone: web.Neutral},
		{Name: committed, Tone: web.OK}, {Name: percentile, Tone: web.Bad}}}
	l := web.LocaleOf(ctx)
	l.Now = p.From // so that the labels have no year, and fit on a phone
	ctx = web.WithLocale(ctx, l)
	for hour := range p.HourlyDown {
		at := p.From.Add(time.Duration(hour) * time.Hour)
		f.Chart.Labels = append(f.Chart.Labels, web.Date(ctx, at))
		for i, bps := range []int64{p.HourlyDown[hour], p.HourlyUp[hour], p.CommittedBps, p.PercentileBps} {
			s := &f.Chart.Series[i]
			if s.Values = append(s.Values, float64(bps)/1e6); i == 0 {
				s.Texts = append(s.Texts, web.Join(ctx, web.Clock(ctx, at), mbit(ctx, bps)))
			}
		}
	}
	return f
}
