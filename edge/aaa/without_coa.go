package aaa

import (
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/nasprofile"
	"meridian/radius/vendor"
)

// Nothing can disconnect a session at a NAS without CoA, so its Access-Accept must end it.

// Sessions last for 22 to 26 hours, by their login, so that lines that began together do not redial together.
const (
	shortestDay = 22 * 3600
	daySpread   = 4 * 3600
)

const sessionOctetsLimit attr.Type = 227 // of pppd

// dailyTimeout is the most seconds that a login's session may last, or 0 for no limit.
func (h *Handler) dailyTimeout(s *replySnapshot, nas *radius.Client, login string) int64 {
	if e := h.registry.nas(nas.ID); !s.daily[nas.ID] || e == nil || e.coa.IsValid() {
		return 0
	}
	return shortestDay + int64(fnv32(login))%daySpread
}

// appendLimits adds the limits that an Access-Accept lacks. A generic NAS may be pppd, which has a volume limit of its own.
func appendLimits(b *attr.Builder, p *nasprofile.Profile, v *nasprofile.Values, timeout int64) {
	list, _ := b.List() // the caller gets an error again
	hasTimeout, hasVolume := list.Has(attr.SessionTimeout), list.Has(sessionOctetsLimit)
	if !hasTimeout {
		b.Uint32(attr.SessionTimeout, uint32(timeout)) //nolint:gosec // about a day
	}
	if p.Name() == vendor.Generic && v.VolumeBytes > 0 && !hasVolume {
		b.Uint32(sessionOctetsLimit, uint32(min(v.VolumeBytes, nasprofile.MaxShortVolume))) //nolint:gosec // it fits
	}
}
