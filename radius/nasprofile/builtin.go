package nasprofile

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"

	"meridian/radius/dictionary"
	"meridian/radius/vendor"
)

const (
	poolLine     = `Framed-Pool = "{pool}"`
	timeLine     = `Session-Timeout = {time}`
	interimLine  = `Acct-Interim-Interval = {interim}`
	filterLine   = `Filter-Id = "{garden}"`
	serviceLine  = `if ppp: Service-Type = Framed-User`
	protocolLine = `if ppp: Framed-Protocol = PPP`
)

// specs are the built-in profiles. generic, mikrotik and accel-ppp send exactly what package vendor does.
func specs() map[string]Spec {
	everything := []string{"User-Name", "Acct-Session-Id", "Framed-IP-Address", "NAS-Identifier", "NAS-IP-Address", "NAS-IPv6-Address"}
	sessionID := []string{"Acct-Session-Id"}
	wispr := []string{
		timeLine, interimLine, `WISPr-Bandwidth-Max-Up = {up}`, `WISPr-Bandwidth-Max-Down = {down}`, filterLine,
		`ChilliSpot-Max-Total-Octets = {volume_low}`, `ChilliSpot-Max-Total-Gigawords = {volume_high}`,
	}
	accel := []string{interimLine, `Filter-Id = "{down_kbit}/{up_kbit}"`, `if garden: L4-Redirect = 1`, `L4-Redirect-ipset = "{garden}"`}
	const mikrotikRate = `Mikrotik-Rate-Limit = "{up_rate}/{down_rate}"`
	cisco := []string{`Cisco-Account-Info = "QU;{up};D;{down}"`, `Cisco-AVPair = "ip:inacl={garden}"`}
	juniper := []string{`ERX-Service-Activate:1 = "rate-limit({up},{down})"`, `ERX-Ingress-Policy-Name = "{garden}"`}
	huawei := []string{
		`Huawei-Input-Average-Rate = {up}`, `Huawei-Input-Peak-Rate = {up}`, `Huawei-Output-Average-Rate = {down}`,
		`Huawei-Output-Peak-Rate = {down}`, filterLine,
	}
	nokia := []string{
		`Alc-Subscriber-QoS-Override = "i:q:1:pir={up_kbit}"`, `Alc-Subscriber-QoS-Override = "e:q:1:pir={down_kbit}"`, `Alc-SLA-Prof-Str = "{garden}"`,
	}
	bng := func(pool string, rest ...string) []string {
		return append([]string{serviceLine, protocolLine, pool, timeLine, interimLine}, rest...)
	}
	return map[string]Spec{
		"generic": {
			Description: "WISPr and ChilliSpot attributes", Accept: append([]string{poolLine}, wispr...), CoA: wispr,
			Identify: everything, CoARepeats: true, MaxSpeed: math.MaxUint32,
		},
		"coovachilli": {
			Description: "CoovaChilli", Accept: wispr, CoA: wispr,
			Identify: []string{"User-Name", "Acct-Session-Id"}, CoARepeats: true, MaxSpeed: math.MaxUint32,
		},
		"mikrotik": {
			Description: "MikroTik RouterOS", CoA: []string{timeLine, mikrotikRate, filterLine}, Identify: everything,
			Accept: []string{
				poolLine, timeLine, interimLine, mikrotikRate, `Mikrotik-Address-List = "{garden}"`, filterLine,
				`Mikrotik-Total-Limit = {volume_low}`, `Mikrotik-Total-Limit-Gigawords = {volume_high}`,
			},
		},
		"accel-ppp": { // it counts a CoA's Session-Timeout from that moment
			Description: "accel-ppp", Accept: append([]string{poolLine, timeLine}, accel...), Identify: everything,
			CoA: append([]string{`Session-Timeout = {time_left}`}, accel...), MaxSpeed: math.MaxInt32,
		},
		"pppd": {
			Description: "pppd with its RADIUS plugin", Identify: everything,
			Accept: []string{serviceLine, protocolLine, timeLine, interimLine, `Session-Octets-Limit = {volume_32}`},
		},
		"pfsense": {
			Description: "pfSense's captive portal", Identify: everything, MaxSpeed: math.MaxUint32, StopResets: true,
			Accept: []string{
				timeLine, interimLine, `WISPr-Bandwidth-Max-Up = {up}`, `WISPr-Bandwidth-Max-Down = {down}`,
				`pfSense-Max-Total-Octets = {volume_32}`,
			},
		},
		"cisco": {
			Description: "Cisco IOS XE with ISG", Accept: bng(`Cisco-AVPair = "ip:addr-pool={pool}"`, cisco...), CoA: cisco,
			Identify: sessionID, NoZeroSpeed: true,
		},
		"juniper": {
			Description: "Juniper MX", Accept: bng(poolLine, juniper...), Identify: sessionID, NoZeroSpeed: true,
			MinInterim: 600, InterimStep: 600,
			CoA: append([]string{timeLine, `ERX-Service-Deactivate = "rate-limit({old_up},{old_down})"`}, juniper...),
		},
		"huawei": {
			Description: "Huawei ME60 and NE", Accept: append(bng(poolLine, huawei...), `Huawei-Remanent-Volume = {volume_kib}`), CoA: huawei,
			Identify: sessionID, MaxSpeed: math.MaxUint32,
		},
		"nokia": {
			Description: "Nokia SR OS", Accept: bng(poolLine, nokia...), CoA: append([]string{timeLine}, nokia...), Identify: sessionID,
			MinInterim: 300, InterimStep: 60,
		},
	}
}

var builtin = sync.OnceValue(func() map[string]*Profile {
	out := map[string]*Profile{}
	for name, spec := range specs() {
		p, err := Compile(dictionary.Builtin(), name, spec)
		if err != nil {
			panic("the built-in profile " + name + ": " + err.Error())
		}
		out[name] = p
	}
	return out
})

// Builtin returns the built-in profile of a vendor, or nil.
func Builtin(vendor string) *Profile { return builtin()[vendor] }

// Check returns an error wrapping vendor.ErrUnknown if a vendor has no built-in profile.
func Check(name string) error {
	if Builtin(name) != nil {
		return nil
	}
	return fmt.Errorf("%w %q: use one of %s", vendor.ErrUnknown, name, strings.Join(Vendors(), ", "))
}

// Vendors lists the built-in profiles in alphabetical order.
func Vendors() []string { return slices.Sorted(maps.Keys(builtin())) }
