package aaa

import (
	"fmt"
	"net/netip"
	"strconv"

	"meridian/edge/fsm"
	"meridian/radius/attr"
	"meridian/radius/nasprofile"
)

// needsRequest reports whether a NAS can act on the effect. A higher volume limit means nothing to a NAS that cannot
// take one by CoA: its sessions are ended by a Disconnect when the balance is used up.
func needsRequest(ef *fsm.Effect, p *nasprofile.Profile) bool {
	if ef.Kind == fsm.EffectProfile {
		change := changeOf(ef, p)
		return p.ChangesService() && (change.UpBps != 0 || change.DownBps != 0 || change.Garden != "")
	}
	return ef.Kind != fsm.EffectLimit || ef.Seconds && p.RaisesTime() || !ef.Seconds && p.RaisesVolume()
}

// changeOf returns what an effect changes. A NAS that names a service by its speeds is not sent those that it has: it
// would refuse a second instance of that service.
func changeOf(ef *fsm.Effect, p *nasprofile.Profile) nasprofile.Values {
	if ef.Kind == fsm.EffectLimit {
		return valuesOf(new(limitProfile(ef.Limit, ef.Seconds)))
	}
	v := nasprofile.Values{UpBps: ef.UpBps, DownBps: ef.DownBps, Garden: ef.Garden}
	v.OldUpBps, v.OldDownBps = ef.OldUpBps, ef.OldDownBps
	if p.NamesOldSpeeds() && !p.Replaces(&v) {
		v.UpBps, v.DownBps = 0, 0
	}
	return v
}

// current returns all that the session of a CoA is allowed now. It is empty for a session that is not known any more.
func (e *Effects) current(ef *fsm.Effect) (now authorized) {
	if ef.Kind == fsm.EffectDisconnect {
		return now
	}
	e.log.View(func(s *fsm.State) {
		if a, ok := s.Authorization(ef.Session); ok {
			p := limitProfile(a.Limit, a.Seconds)
			p.UpBps, p.DownBps, p.Garden, p.InterimS = a.UpBps, a.DownBps, a.Garden, interimOf(a.Interim, a.InterimExact, ef.Login)
			now = authorized{valuesOf(&p), e.handler.replies.snap.Load().extras(ef.Session.NAS, a.Offering, a.Subscription)}
			now.values.Login, now.values.Subscription = ef.Login, a.Subscription
			now.values.UsedSeconds = a.Elapsed
		}
	})
	return now
}

// serviceLogin is Service-Type Login-User, which some wireless controllers demand in a Disconnect-Request.
const serviceLogin = 1

// identify appends the attributes that name the session (RFC 5176 section 3). Each is a value that the NAS itself sent:
// a NAS refuses a request in which any of them differs from its own.
func identify(b *attr.Builder, ef *fsm.Effect) {
	user := ef.Login
	if ef.Sent.Known {
		user = ef.Sent.UserName
	}
	if user != "" {
		b.Bytes(attr.UserName, octets(user))
	}
	b.Bytes(attr.AcctSessionID, octets(ef.Session.ID))
	appendAddress(b, ef.FramedIP, attr.FramedIPAddress, attr.FramedIPv6Address)
	if ef.Sent.NASIdentifier != "" {
		b.Bytes(attr.NASIdentifier, octets(ef.Sent.NASIdentifier))
	}
	appendAddress(b, ef.Sent.NASIP, attr.NASIPAddress, attr.NASIPv6Address)
	appendAddress(b, ef.Sent.NASIPv6, attr.NASIPAddress, attr.NASIPv6Address)
	if ef.CallingStation != "" {
		b.Bytes(attr.CallingStationID, octets(ef.CallingStation))
	}
	if port, err := strconv.ParseUint(ef.Sent.NASPort, 10, 32); err == nil {
		b.Uint32(attr.NASPort, uint32(port))
	}
	b.Uint32(attr.ServiceType, serviceLogin)
	if ef.Sent.NASPortID != "" {
		b.Bytes(attr.NASPortID, octets(ef.Sent.NASPortID))
	}
}

// appendAddress appends an address, if there is one, as the attribute of its family.
func appendAddress(b *attr.Builder, address string, v4, v6 attr.Type) {
	switch ip, err := netip.ParseAddr(address); {
	case err != nil:
	case ip.Is4():
		b.Addr(v4, ip)
	default:
		b.Addr(v6, ip)
	}
}

// effectAttributes builds the request for an effect. A limit is the total since the session's start, unless the
// profile sends what is left of it.
func effectAttributes(ef *fsm.Effect, profile *nasprofile.Profile, current authorized) (attr.List, error) {
	var b attr.Builder
	if err := identifyBy(&b, profile, ef); err != nil {
		return nil, fmt.Errorf("name session %s: %w", ef.Session, err)
	}
	var err error
	switch ef.Kind {
	case fsm.EffectDisconnect:
	case fsm.EffectLimit, fsm.EffectProfile:
		err = profile.CoA(&b, new(changeOf(ef, profile)), &current.values, current.extras[:]...)
	default:
		return nil, fmt.Errorf("effect %d of kind %d: %w", ef.ID, ef.Kind, errKind)
	}
	if err != nil {
		return nil, fmt.Errorf("CoA for session %s: %w", ef.Session, err)
	}
	list, err := b.List()
	if err != nil {
		return nil, fmt.Errorf("attributes of effect %d: %w", ef.ID, err)
	}
	return list, nil
}
