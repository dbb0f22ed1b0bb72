package creditcontrol

import (
	"net/netip"
	"strings"

	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/edge/command"
	"meridian/internal/format/diameter"
	"meridian/internal/setting/diameter/peer"
)

// AVPs of TS 32.299 and TS 29.061.
const (
	avpServingNetwork  = tgpp | 18 // 3GPP-SGSN-MCC-MNC
	avpReportingReason = tgpp | 872
	avpPrefixLength    = tgpp | 2606 // PDP-Address-Prefix-Length
)

// The grant of an exempt APN. Open5GS takes the code for "no credit control", 4011, as a refusal.
const (
	exemptBytes   = 1 << 30
	exemptSeconds = 3600
)

// readBearer reads PS-Information.
func (r *request) readBearer(b []byte) {
	c, length := &r.credit, 64
	var v6 netip.Addr
	c.Bearer.Present = true
	for a := range diameter.AVPs(b) {
		switch a.Code {
		case avp.CalledStationID:
			c.Bearer.APN = peer.APN(r.text(a, maxName))
		case avpServingNetwork:
			if text := string(a.Data); (len(text) == 5 || len(text) == 6) && strings.Trim(text, "0123456789") == "" {
				c.Bearer.Network = text
			}
		case avpPrefixLength:
			if n := diameter.Uint32(a.Data); n >= 32 && n <= 128 {
				length = int(n)
			}
		case tgpp | avp.PDPAddress:
			switch ip, ok := netip.AddrFromSlice(a.Data[min(len(a.Data), 2):]); { // after the family
			case !ok || ip.IsUnspecified():
			case ip.Is4():
				c.FramedIP = ip.String()
			default:
				v6 = ip
			}
		}
	}
	if v6.IsValid() {
		c.Bearer.Prefix = netip.PrefixFrom(v6, length).Masked().String()
		r.ipv6 = v6
	}
}

// endsQuota reports whether a Reporting-Reason gives the quota up: FINAL, or the quota's holding time.
func endsQuota(reason []byte) bool {
	const holdingTime, final = 1, 2
	n := diameter.Uint32(reason)
	return n == holdingTime || n == final
}

// grantExempt answers a request of an exempt APN without the region's log.
func (r *request) grantExempt() {
	answer := command.Answer{Grants: make([]command.Grant, len(r.credit.Groups))}
	for i := range answer.Grants {
		if r.credit.Groups[i].Wants {
			answer.Grants[i] = command.Grant{Units: command.Units{Bytes: exemptBytes}, Validity: exemptSeconds}
		}
	}
	r.result.Credit = answer.Encode()
}

// dropBearer keeps only the bearer's address.
func (r *request) dropBearer() {
	c := &r.credit
	c.Bearer = command.Bearer{}
	if c.FramedIP == "" && r.ipv6.IsValid() {
		c.FramedIP = r.ipv6.String()
	}
}

// awaitsLeader reports whether a request waits for an election, however long there has been no leader. Open5GS
// releases a session on 3004, and does not repeat its usage.
func (r *request) awaitsLeader() bool {
	return r.credit.Bearer.Present && r.credit.Kind != command.CreditInitial
}
