package nasprofile

import (
	"cmp"
	"net/netip"

	"meridian/radius/attr"
	"meridian/radius/dictionary"
)

func standard(t attr.Type) key { return key{ID: dictionary.ID{Number: uint32(t)}} }

// Accept appends the attributes of an Access-Accept. extras are in rising order of precedence: a line with = replaces
// the lines of its attribute and tag in the profile and in earlier lists, and a line with += is sent beside them.
// Nothing replaces a limit, a garden or an assigned prefix. Errors of length may also show at b.List.
func (p *Profile) Accept(b *attr.Builder, v *Values, extras ...Extras) error {
	if v.FramedIP.IsValid() {
		b.Addr(attr.FramedIPAddress, v.FramedIP)
	}
	if v.IPv6Prefix.IsValid() && !v.NoIPv6 {
		b.Prefix(attr.FramedIPv6Prefix, v.IPv6Prefix)
	}
	if v.DelegatedPrefix.IsValid() && !v.NoIPv6 {
		b.Prefix(attr.DelegatedIPv6Prefix, v.DelegatedPrefix)
	}
	return p.render(b, p.accept, v, extras, func(l *line) bool {
		return (l.key != standard(attr.FramedIPv6Prefix) || !v.IPv6Prefix.IsValid()) &&
			(l.key != standard(attr.DelegatedIPv6Prefix) || !v.DelegatedPrefix.IsValid())
	})
}

// YieldTo drops the assigned prefixes that a subscription's own attributes set: a fixed prefix wins over a pool's.
func (v *Values) YieldTo(own Extras) {
	f := v.facts()
	for i := range own {
		switch l := &own[i]; {
		case !l.applies(f):
		case l.key == standard(attr.FramedIPv6Prefix):
			v.IPv6Prefix = netip.Prefix{}
		case l.key == standard(attr.DelegatedIPv6Prefix):
			v.DelegatedPrefix = netip.Prefix{}
		}
	}
}

// CoA appends the attributes of a CoA-Request. change holds the values that change, and current all that the session
// has. Of the extras, only those are sent that replace a line of this request, so that a burst outlives a new speed.
func (p *Profile) CoA(b *attr.Builder, change, current *Values, extras ...Extras) error {
	v := *change
	v.Login, v.Subscription = current.Login, current.Subscription
	v.UsedSeconds = current.UsedSeconds
	if p.spec.CoARepeats {
		v.UpBps, v.DownBps = cmp.Or(v.UpBps, current.UpBps), cmp.Or(v.DownBps, current.DownBps)
		v.Garden, v.InterimSeconds = cmp.Or(v.Garden, current.Garden), cmp.Or(v.InterimSeconds, current.InterimSeconds)
		v.TimeSeconds, v.VolumeBytes = cmp.Or(v.TimeSeconds, current.TimeSeconds), cmp.Or(v.VolumeBytes, current.VolumeBytes)
	}
	f := v.facts()
	return p.render(b, p.coa, &v, extras, func(l *line) bool {
		for i := range p.coa {
			if p.coa[i].key == l.key && p.coa[i].applies(f) {
				return !l.adds
			}
		}
		return p.spec.CoARepeats && l.key == standard(attr.IdleTimeout) // such a NAS would reset it
	})
}

// render appends the lines of the profile, then the extras that are wanted.
func (p *Profile) render(b *attr.Builder, own []line, v *Values, extras []Extras, wanted func(*line) bool) error {
	f := v.facts()
	firm := f & (hasVolume | hasTime | hasInterim | hasGarden)
	if v.Walled {
		firm |= hasSpeed
	}
	for i := range own {
		l := &own[i]
		if v.sends(l, f) && (l.uses&firm != 0 || !replaced(l, f, extras)) {
			if err := l.append(b, p, v); err != nil {
				return err
			}
		}
	}
	for n, list := range extras {
		for i := range list {
			l := &list[i]
			if v.sends(l, f) && wanted(l) && !replaced(l, f, extras[n+1:]) && !yields(l, own, firm) {
				if err := l.append(b, p, v); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// replaced reports whether one of the lists sets a line's attribute with =.
func replaced(l *line, f facts, lists []Extras) bool {
	for _, list := range lists {
		for i := range list {
			if list[i].key == l.key && !list[i].adds && list[i].applies(f) {
				return true
			}
		}
	}
	return false
}

// yields reports whether an extra is left out because its attribute carries a firm value. Text may still be added, as
// one AVPair beside another.
func yields(l *line, own []line, firm facts) bool {
	for i := range own {
		if own[i].key == l.key && own[i].uses&firm != 0 {
			return !l.adds || !l.attribute.IsText()
		}
	}
	return false
}

// Example returns the values with which lines are tried and previewed: 10 Mbit/s up, 50 Mbit/s down, 5 GiB and an hour.
func Example() Values {
	return Values{
		UpBps: 10_000_000, DownBps: 50_000_000, VolumeBytes: 5 << 30, TimeSeconds: 3600, InterimSeconds: 300,
		Pool: "pool-1", Garden: "garden-1", Login: "alice", Subscription: "sub-1", PPP: true,
	}
}
