package sheet

import (
	"reflect"
	"slices"

	"meridian/internal/pure/tariff"
)

const (
	defaultService = "internet"

	shortestInterim = 60  // seconds, RFC 2869 section 5.16
	defaultInterim  = 300 // seconds
	// interimsPerTTL lets a reservation survive one lost Interim-Update.
	interimsPerTTL = 3
	longestTTL     = 30 * 86400 // seconds

	defaultQuotaBytes   = 100_000_000
	defaultQuotaSeconds = 300
)

// fillDefaults sets the fields that an offering must have and that its file n leaves out. The centre and the regions
// therefore get a complete offering. A value that the file gives is never replaced, even if it is wrong.
func fillDefaults(n *node, o *tariff.Offering) {
	if n.field("service") == nil {
		o.Service = defaultService
	}
	if n.field("overrun") == nil {
		o.Overrun = tariff.Owed
	}
	if o.Rounding != nil {
		fillRounding(n.field("rounding"), o)
	}
	if fees := n.field("recurring"); fees != nil && len(fees.items) == len(o.Recurring) {
		for i, fee := range fees.items {
			fillShares(fee, &o.Recurring[i])
		}
	}
	fillProfile(n.field("profile"), o)
	fillReservation(n.field("reservation"), o)
}

func fillShares(n *node, fee *tariff.Recurring) {
	if n.field(monthlyPrice) == nil {
		return
	}
	shares := tariff.DailyShares(fee.Name, fee.MonthlyPrice)
	if n.field("price") == nil {
		fee.Price = shares.Price
	}
	if n.field("every") == nil {
		fee.Every = shares.Every
	}
	if n.field("every") == nil && n.field("anchor") == nil {
		fee.Anchor = shares.Anchor
	}
}

// plainShares reports whether a record is a fee with just the values that fillShares sets.
func plainShares(record reflect.Value) bool {
	fee, _ := record.Interface().(tariff.Recurring)
	shares := tariff.DailyShares(fee.Name, fee.MonthlyPrice)
	return fee.InShares() && fee.Price == shares.Price && fee.Every == shares.Every && fee.Anchor == shares.Anchor
}

func fillRounding(n *node, o *tariff.Offering) {
	if n.field("mode") == nil {
		o.Rounding.Mode = tariff.HalfEven
	}
	if n.field("places") == nil {
		o.Rounding.Places = o.Currency.Places()
	}
}

func fillProfile(n *node, o *tariff.Offering) {
	if n.field("session_limit") == nil {
		o.Profile.SessionLimit = 1
	}
	if n.field("interim") != nil {
		return
	}
	o.Profile.InterimSeconds = defaultInterim
	if ttl := o.Reservation.TTLSeconds; ttl > 0 {
		o.Profile.InterimSeconds = int(min(max(ttl/interimsPerTTL, shortestInterim), defaultInterim))
	}
}

// fillReservation sets only what the offering could not be published without, so that no valid offering changes.
func fillReservation(n *node, o *tariff.Offering) {
	reserving := reservingUsage(o)
	if n.field("ttl") == nil {
		for _, u := range reserving {
			interim := min(max(int64(o.ProfileOf(u.Service).InterimSeconds), shortestInterim), longestTTL)
			o.Reservation.TTLSeconds = max(o.Reservation.TTLSeconds, min(interimsPerTTL*interim, longestTTL))
		}
	}
	main := o.Metering()
	if n.field("quota") != nil || main == nil {
		return
	}
	lacksQuota := func(u *tariff.Usage) bool { return o.QuotaOf(u) == 0 }
	if !o.Metered() && !slices.ContainsFunc(reserving, lacksQuota) {
		return
	}
	o.Reservation.Quota = defaultQuotaBytes
	if main.Unit == tariff.Seconds {
		o.Reservation.Quota = defaultQuotaSeconds
	}
}

// reservingUsage returns the components whose sessions need a reservation: those with a price or, where no usage has
// a price, those that a blocking allowance stops.
func reservingUsage(o *tariff.Offering) (out []*tariff.Usage) {
	free := !slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool { return u.Priced() })
	reserved := *o // Stops is false without a reservation
	reserved.Reservation = tariff.Reservation{Quota: 1, TTLSeconds: 1}
	for i := range o.Usage {
		u := &o.Usage[i]
		if !o.MetersFor(u, u.Of(o)) || u.Of(o) == o.Service && u != o.Metering() {
			continue
		}
		if u.Priced() || free && reserved.Stops(u) {
			out = append(out, u)
		}
	}
	return out
}
