package burst

import (
	"fmt"
	"slices"
	"time"

	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

const (
	slot = projection.SampleLength
	// droppedPercent of a period's samples are free, from the highest down.
	droppedPercent = 5
	kbit           = 1000
)

// BurstPeriod is a burstable line's month, or the part of it on one plan.
type BurstPeriod struct { //nolint:revive // the name is public in the API's schema
	Subscription string              `json:"subscription"`
	Offering     string              `json:"offering"`
	Version      uint32              `json:"version"`
	Name         string              `doc:"The offering's name." json:"name"`
	Names        tariff.Translations `doc:"The name in each language." json:"names,omitzero"`
	Zone         string              `doc:"The offering's time zone." json:"zone"`
	From         time.Time           `json:"from"`
	Until        time.Time           `json:"until"`
	Closed       bool                `doc:"The figures are final. Until then they are those of the samples so far." json:"closed"`

	Samples  int64 `doc:"How many five-minute samples count, with the missing ones." json:"samples"`
	Measured int64 `doc:"How many of them had traffic. The others are zero." json:"measured"`
	Dropped  int64 `doc:"How many of the highest are dropped in each direction." json:"dropped"`

	DownBps       int64 `doc:"The 95th percentile of the download, in bits per second." json:"down_bps"`
	UpBps         int64 `json:"up_bps"`
	PercentileBps int64 `doc:"The greater of the two." json:"percentile_bps"`
	CommittedBps  int64 `json:"committed_bps"`
	ExcessBps     int64 `json:"excess_bps"`

	Days      int64  `doc:"The days that are charged." json:"days"`
	MonthDays int64  `json:"month_days"`
	Whole     string `doc:"The price of the excess for a whole month." json:"whole,omitempty" needs:"money:read"`
	Amount    string `doc:"The charge. It includes tax if the offering's prices do." json:"amount,omitempty" needs:"money:read"`
	Currency  string `json:"currency"`

	HourlyDown []int64 `doc:"With chart=true: the highest sample of each hour from the period's start, in bits per second." json:"hourly_down_bps,omitempty"`
	HourlyUp   []int64 `json:"hourly_up_bps,omitempty"`

	Previous time.Time     `doc:"An instant of the closed period before this one, if there is one." json:"previous,omitzero"`
	List     []BurstSample `doc:"With samples=true: those that are still kept. Some may have arrived after the period was closed." json:"list,omitempty"`
}

// BurstSample is the traffic of five minutes.
type BurstSample struct { //nolint:revive // as BurstPeriod
	At        time.Time `json:"at"`
	DownBytes int64     `json:"down_bytes"`
	UpBytes   int64     `json:"up_bytes"`
}

// bitRate is a sample's average in bits per second, rounded down to a kilobit.
func bitRate(bytes int64) int64 { return bytes * 8 / int64(slot/time.Second) / kbit * kbit }

// percentile is the highest rate that is left when some are dropped. Missing rates are zero.
func percentile(rates []int64, dropped int64) int64 {
	if dropped >= int64(len(rates)) {
		return 0
	}
	slices.Sort(rates)
	return rates[int64(len(rates))-1-dropped]
}

// slotsBefore counts the samples from 1970 that begin before an instant.
func slotsBefore(t time.Time) int64 {
	const seconds = int64(slot / time.Second)
	return (t.Unix() + seconds - 1) / seconds
}

// measure computes a period from its samples before an instant.
func (p *period) measure(samples []projection.Sample, until time.Time) (out BurstPeriod, amount money.Amount, err error) {
	o := p.offering
	out = BurstPeriod{Subscription: p.subscription, Offering: o.ID, Version: o.Version, Name: o.Name, Names: o.Names, Zone: p.zone.String(),
		From: p.from.UTC(), Until: p.until.UTC(), Samples: max(slotsBefore(until)-slotsBefore(p.from), 0), Measured: int64(len(samples)),
		CommittedBps: o.Burst().Free.Units, Days: p.days, MonthDays: p.monthDays, Currency: string(o.Currency)} // a millionth of a Mbit/s is a bit/s
	hours := max(until.Sub(p.from)+time.Hour-1, 0) / time.Hour
	out.HourlyDown, out.HourlyUp = make([]int64, hours), make([]int64, hours)
	down, up := make([]int64, len(samples)), make([]int64, len(samples))
	for i, x := range samples {
		hour := x.At.Sub(p.from) / time.Hour
		down[i], up[i] = bitRate(x.Down), bitRate(x.Up)
		out.HourlyDown[hour], out.HourlyUp[hour] = max(out.HourlyDown[hour], down[i]), max(out.HourlyUp[hour], up[i])
	}
	out.Dropped = out.Samples * droppedPercent / 100
	out.DownBps, out.UpBps = percentile(down, out.Dropped), percentile(up, out.Dropped)
	out.PercentileBps = max(out.DownBps, out.UpBps)
	out.ExcessBps = max(out.PercentileBps-out.CommittedBps, 0)
	whole, amount, err := p.price(out.PercentileBps)
	if err != nil {
		return out, 0, fmt.Errorf("price %d bit/s by offering %s: %w", out.PercentileBps, o.ID, err)
	}
	out.Whole, out.Amount = whole.String(), amount.String()
	return out, amount, nil
}

// price rates a percentile as one sale of the burst component, and prorates it like a fee.
func (p *period) price(bps int64) (whole, amount money.Amount, _ error) {
	u, at := p.offering.Burst(), p.from.Unix()
	if bps <= u.Free.Units {
		return 0, 0, nil
	}
	plan, err := rating.Compile(p.offering, rating.Env{NoTables: true})
	if err != nil {
		return 0, 0, err
	}
	_, tally, err := plan.Rate(nil, rating.Context{Component: plan.Component(u.Name), Start: at}, rating.Tally{}, rating.Use{Quantity: bps, From: at, To: at})
	if err != nil {
		return 0, 0, err
	}
	amount, err = (&contract.Plan{Offering: p.offering, Rating: plan}).Prorate(tally.Charged, p.days, p.monthDays)
	return tally.Charged, amount, err
}
