package iplookup

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/office/network/cgnat"
	"meridian/internal/web"
)

// explanation says in English what a doubt means to someone who must answer for the result.
func explanation(d cgnat.Doubt) string {
	return map[cgnat.Doubt]string{
		cgnat.NoPort:       web.Mark("Many subscribers share this address, and any of them may be meant. Ask for the source port and the exact time."),
		cgnat.Several:      web.Mark("The records fit more than one subscriber, and do not show which one is meant."),
		cgnat.NearBoundary: web.Mark("The port or the address changed hands close to this time. A small error in a clock would point to someone else."),
		cgnat.ReleaseLost:  web.Mark("The record of when the subscriber gave up this port is missing. It may have been before this time."),
		cgnat.StartLost:    web.Mark("The record of when the subscriber got this port is missing. It may have been after this time."),
		cgnat.SizeUnknown:  web.Mark("The NAT device did not report where the subscriber’s ports end. This port may lie beyond them."),
		cgnat.Gap: web.Mark(
			"Some records of the NAT device were lost or not collected. Someone else may have had the port. Check the device’s own log."),
		cgnat.Silent:        web.Mark("The NAT device has not reported since, so the port may have changed hands unnoticed. Look again later."),
		cgnat.RegionBehind:  web.Mark("The region’s records of this time are incomplete. Someone else may have had the port."),
		cgnat.SessionSilent: web.Mark("The subscriber’s connection was last reported before this time, and may have ended. Look again later."),
		cgnat.OtherSession: web.Mark(
			"The port was given to another connection or router than this subscriber’s. The same private address may be in use twice."),
		cgnat.EarlierHolder: web.Mark("A listed subscriber had the private address when the port was given out, but no longer at this time."),
		cgnat.NotRead:       web.Mark("The NAT device sent records that Meridian does not read. Check the device’s own log."),
		cgnat.EndLost:       web.Mark("A connection had this address in the hour before, and its end may not have been reported."),
		cgnat.AddressChanged: web.Mark(
			"A connection got or gave up this address between two of its reports. The exact time is not known."),
		cgnat.ClockUnknown: web.Mark(
			"The router’s clock may have been wrong, and the error is not known exactly. Check the router’s own log."),
		cgnat.GivenLater: web.Mark(
			"A subscriber has this address among their own attributes, which have changed since this time. Check the audit log."),
		cgnat.Proxied: web.Mark(
			"Some logins are passed to another RADIUS server, and their sessions are not recorded here. Check that server’s log."),
		cgnat.NoAccounting: web.Mark(
			"The address was given to this subscriber’s login, but the router reported no session. Check the router’s own log."),
		cgnat.NotHeard: web.Mark("Some connections have not reported since this time, and may have got the address. Look again later."),
	}[d]
}

func portRange(t *cgnat.NATTranslation) string {
	if t.LastPort == 0 {
		return fmt.Sprintf("%d–?", t.FirstPort)
	}
	return fmt.Sprintf("%d–%d", t.FirstPort, t.LastPort)
}

// withPorts adds the column of the NAT's ports to a result that has any.
func withPorts(ctx context.Context, columns []web.Column[Holder], l *Lookup) []web.Column[Holder] {
	if !slices.ContainsFunc(l.Holders, func(h Holder) bool { return h.NAT != nil }) {
		return columns
	}
	return slices.Insert(columns, 2, web.Column[Holder]{Title: web.T(ctx, "NAT ports"), Cell: func(h Holder) web.Cell {
		switch {
		case h.NAT == nil:
			return web.Cell{}
		case h.NAT.Source == cgnat.ByRule:
			return web.ID(portRange(h.NAT)).WithNote(web.T(ctx, "By rule {name}", h.NAT.Rule))
		}
		return web.ID(portRange(h.NAT)).WithNote(web.T(ctx, "Reported by {nas}", h.NAT.NAS))
	}})
}

func unmatched(ctx context.Context, t *cgnat.NATTranslation) string {
	private := t.Private
	if private == "" {
		private = "?"
	}
	return web.T(ctx, "The ports {ports} belonged to the private address {address} in region {region}, but no subscriber is known to have had it then.",
		web.LTR(ctx, portRange(t)), web.LTR(ctx, private), t.Region)
}

// asked is the address and the port of a lookup.
func (l *Lookup) asked(ctx context.Context) string {
	if l.Port == 0 {
		return web.LTR(ctx, l.IP)
	}
	return web.Join(ctx, web.LTR(ctx, l.IP), web.T(ctx, "port {port}", fmt.Sprint(l.Port)))
}
