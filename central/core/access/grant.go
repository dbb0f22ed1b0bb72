package access

import (
	"slices"

	"meridian/central/base/fault"
	"meridian/internal/pure/money"
)

// Within reports whether an amount needs no second person under a permission. Its sign is ignored.
func (p Principal) Within(need Permission, amount money.Amount) bool {
	limit, limited := p.Limits[need]
	return !limited || amount <= limit && amount >= -limit
}

// MayManage refuses to let p create, change or take over a user who holds more than p: a
// permission, a higher limit or another region. Call it before resetting another user's credentials.
func (p Principal) MayManage(other Principal) error {
	refuse := func(field, value, message string) error {
		return fault.New(fault.Forbidden, field, value, message, "ask an admin: nobody can grant or manage more than they hold")
	}
	if other.Role == Admin && p.Role != Admin {
		return refuse("role", string(Admin), "only an admin can manage admins")
	}
	for _, need := range other.Permissions {
		limit, limited := other.Limits[LimitedBy(need)]
		_, bounded := p.Limits[LimitedBy(need)]
		switch {
		case !p.Can(need):
			return refuse("role", string(need), "the role has a permission that you lack")
		case bounded && (!limited || !p.Within(LimitedBy(need), limit)):
			return refuse("role", string(need), "the role has a higher limit than yours")
		}
	}
	if p.Limited() && (!other.Limited() || slices.ContainsFunc(other.Regions, func(r string) bool { return !p.InRegion(r) })) {
		return refuse("regions", "", "the user has a region that you lack")
	}
	return nil
}

// approvesEverything reports whether the user could be the second person of every proposal of the
// settlement core. Such a user ends the single-admin waiver, whatever the role is called.
func (p Principal) approvesEverything() bool {
	return !p.Limited() && p.Can(ApprovalsDecide) && p.Can(CatalogWrite) && p.Can(BooksCorrect) && p.Can(RegionsManage)
}
