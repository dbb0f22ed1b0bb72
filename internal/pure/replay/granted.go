package replay

import (
	"reflect"
	"slices"

	"meridian/internal/pure/tariff"
)

// follow gives an allowance for its next period, where an entry names that: the fee's days and the shares of a plan
// change are known only so. told is false if the allowance goes by its own calendar. b is nil before its first period.
func (c *course) follow(subscription string, v *Version, a *tariff.Allowance, b *purse, at int64) (told, given bool) {
	if !a.Renews() || !c.keepsDays(v, a) {
		return false, false
	}
	i := slices.IndexFunc(c.Given, func(g Given) bool {
		return g.Subscription == subscription && g.Allowance == a.Name && (b == nil || g.From > b.from)
	})
	if i < 0 {
		return b != nil && b.byFee, false
	}
	g := &c.Given[i]
	if g.Until == 0 || g.At > at {
		return g.Until != 0 && (b == nil || b.byFee || b.expires > at), false
	}
	if b == nil {
		b = c.open(ownerOf(subscription, a), a)
	}
	b.renew(a, g.From, g.From, g.Until)
	b.byFee, b.divided = true, g.Share
	if g.Share {
		b.value, b.given = g.Left, g.Left
	}
	return true, true
}

// keepsDays reports whether an allowance of a version has the periods for which the region has given it.
func (c *course) keepsDays(v *Version, a *tariff.Allowance) bool {
	if !c.corrected || v != c.Right {
		return true
	}
	had := c.Wrong.Allowance(a.Name)
	if had == nil || !had.Renews() || *had.Every != *a.Every {
		return false
	}
	fee := v.PayerOf(a)
	return had.Anchor == a.Anchor || fee != nil && fee.Every == *a.Every
}

// guessesShare reports whether a plan change has divided a running period, and the corrected version would have had
// another share of it. Entries have only the result.
func (c *course) guessesShare(subscription string, at int64) bool {
	divided := slices.ContainsFunc(c.purses, func(b *purse) bool {
		return b.divided && b.subscription == subscription && at < b.expires
	})
	return divided && c.corrected && !reflect.DeepEqual(c.Wrong.Allowances, c.Right.Allowances)
}
