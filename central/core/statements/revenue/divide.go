package revenue

import (
	"context"
	"math"
	"math/big"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/internal/pure/journal"
)

// Divide returns the postings of bundles' parts and partners' shares that belong to some of the charges of one day.
// A charge needs its version only if the versions have different shares.
func (s *Service) Divide(ctx context.Context, day int32, charges []Sum) (parts, shares journal.Journal, _ error) {
	err := s.runner.View(ctx, "revenue.divide", func(ctx context.Context, tx store.Tx) (err error) {
		parts, shares, err = s.divide(ctx, tx, day, charges)
		return err
	})
	return parts, shares, err
}

func (s *Service) divide(
	ctx context.Context, tx store.Tx, day int32, charges []Sum,
) (parts, shares journal.Journal, _ error) {
	ofDay, err := s.between(ctx, tx, day, day+1)
	if err != nil {
		return parts, shares, err
	}
	for _, charge := range charges {
		versions := sumsOf(ofDay, charge.Key)
		if len(versions) == 0 { // a backdated fee was booked after its day
			later, err := s.between(ctx, tx, day-1, math.MaxInt32)
			if err != nil {
				return parts, shares, err
			}
			versions = sumsOf(later, charge.Key)
		}
		otherVersion := func(x Sum) bool { return x.Version != charge.Version }
		if own := slices.DeleteFunc(slices.Clone(versions), otherVersion); len(own) > 0 {
			versions = own
		}
		for _, portion := range apportion(charge.Amount, versions) {
			v, err := s.version(ctx, tx, versionID{portion.Offering, portion.Version})
			if err != nil {
				return parts, shares, err
			}
			v.components[v.component(portion.Component)].divide(&parts, &shares, portion, portion.Amount)
		}
	}
	return parts, shares, nil
}

// sumsOf returns a component's sums in its region and at the centre, under every version.
func sumsOf(all []Sum, k Key) []Sum {
	return slices.DeleteFunc(slices.Clone(all), func(x Sum) bool {
		return x.Offering != k.Offering || x.Component != k.Component || x.Region != k.Region && x.Region != ""
	})
}

// apportion replaces the amounts of some sums by their parts of an amount.
func apportion(amount int64, sums []Sum) []Sum {
	weight := func(x Sum) *big.Int { return big.NewInt(max(x.Amount, -x.Amount, 1)) }
	left := new(big.Int)
	for _, x := range sums {
		left.Add(left, weight(x))
	}
	for i, x := range sums {
		part := new(big.Int).Mul(big.NewInt(amount), weight(x))
		sums[i].Amount = part.Quo(part, left).Int64()
		amount -= sums[i].Amount
		left.Sub(left, weight(x))
	}
	return sums
}

// divide posts a charge of the component to its bundle's account and to its partners. after is the component's running
// total with the charge. Shares are taken of that total, so that their rounding does not add up.
func (c *component) divide(parts, shares *journal.Journal, charge Sum, after int64) {
	if strings.HasPrefix(c.income, journal.RevenueBundles) {
		post(parts, journal.RevenueRecurring, charge.Unit, charge.Amount)
		post(parts, c.income, charge.Unit, -charge.Amount)
	}
	for _, share := range c.shares {
		part := share.Percent.Of(after) - share.Percent.Of(after-charge.Amount)
		post(shares, c.income, charge.Unit, part)
		post(shares, journal.Partner+share.Partner, charge.Unit, -part)
	}
}
