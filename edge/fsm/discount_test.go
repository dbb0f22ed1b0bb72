package fsm

import (
	"regexp"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

func TestPersonalDiscountsReduceTheFeesThatBeginInTheirTime(t *testing.T) {
	home, large := threeFees("home", 31*eur), threeFees("large", 62*eur)
	home.Recurring, home.Promotions = home.Recurring[:2], nil
	large.Recurring, large.Promotions = large.Recurring[:1], nil
	r := newRegion(t, 300*eur, home, large)
	first := func(month time.Month) int64 {
		return time.Date(2027, month, 1, 0, 0, 0, 0, time.FixedZone("CET", 3600)).Unix()
	}
	r.setJSON(contract.DiscountSetting, "sub", []contract.Discount{
		{Offering: "home", From: first(time.February), Until: first(time.March), Percent: tariff.Hundred / 10},
		{Offering: "home", From: first(time.March), Until: first(time.March) + 1, Amount: 5 * eur},
		{Offering: "home", From: first(time.April) + 86400, Until: first(time.June), Percent: tariff.Hundred / 2},
		{Offering: "large", From: first(time.April), Until: first(time.May), Percent: tariff.Hundred, SetUp: true},
	})
	details := regexp.MustCompile(` \([^,]*\)`)
	fees := func() string { return details.ReplaceAllString(r.fees(), "") }
	r.entries = nil

	r.until("2027-02-10T09:00:00Z")
	r.want("10% off each fee", fees(), "recurring access 02-01T00:00 27.90, recurring television 02-01T00:00 5.58")
	r.until("2027-03-10T09:00:00Z")
	r.want("5.00 off the highest", fees(), "recurring access 03-01T00:00 26.00, recurring television 03-01T00:00 6.20")
	r.until("2027-04-16T08:00:00Z")
	r.want("no discount", fees(), "recurring access 04-01T00:00 31.00, recurring television 04-01T00:00 6.20")
	r.want("change", r.answer(feed.Order{Action: feed.ActionChange, Offering: "large"}), "executed")
	r.want("a free set-up, and no discount of the old plan", fees(),
		"credit access 04-16T10:00 15.50, credit television 04-16T10:00 3.10, "+
			"one_time set-up 04-16T10:00 0.00, recurring access 04-16T10:00 31.00")
}

// 70% of 31.00 is 21.70. The plan of 62.00 begins on 20 January.
func TestADiscountFollowsFromLevel10(t *testing.T) {
	for level, want := range map[uint64]string{command.LevelSold: "40.30", command.LevelSold - 1: "62.00"} {
		home, large := threeFees("home", 31*eur), threeFees("large", 62*eur)
		home.Recurring, home.Promotions = home.Recurring[:1], nil
		large.Recurring, large.Promotions = large.Recurring[:1], nil
		r := newRegion(t, 300*eur, home, large)
		r.lowerLevel(level)
		d := contract.Discount{Offering: "home", From: t0, Until: april, Percent: tariff.Hundred * 7 / 10}
		r.setJSON(contract.DiscountSetting, "sub", []contract.Discount{d.Following(home)})
		r.until("2027-01-20T09:00:00Z")
		r.want("change", r.answer(feed.Order{Action: feed.ActionChange, Offering: "large"}), "executed")
		r.entries = nil
		r.until("2027-02-02T09:00:00Z")
		r.want("February's fee", r.sum(journal.KindRecurring).String(), want)
	}
}
