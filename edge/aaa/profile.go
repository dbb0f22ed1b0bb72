package aaa

import (
	"meridian/edge/fsm"
	"meridian/radius/attr"
	"meridian/radius/nasprofile"
	"meridian/radius/vendor"
)

// profileOf returns the profile of a vendor, or the generic one.
func profileOf(vendorName string) *nasprofile.Profile {
	if p := nasprofile.Builtin(vendorName); p != nil {
		return p
	}
	return nasprofile.Builtin(vendor.Generic)
}

func valuesOf(p *vendor.Profile) nasprofile.Values {
	return nasprofile.Values{
		UpBps: p.UpBps, DownBps: p.DownBps, VolumeBytes: p.VolumeLimitBytes, TimeSeconds: p.SessionTimeoutS,
		InterimSeconds: p.InterimS, Pool: p.Pool, Garden: p.Garden, FramedIP: p.FramedIP,
	}
}

// authorized is all that a session is allowed now.
type authorized struct {
	values nasprofile.Values
	extras [3]nasprofile.Extras
}

// identifyBy appends those attributes of identify by which the profile names a session.
func identifyBy(b *attr.Builder, p *nasprofile.Profile, ef *fsm.Effect) error {
	var all attr.Builder
	identify(&all, ef)
	list, err := all.List()
	for t, value := range list.All() {
		nameless := t == attr.AcctSessionID && !list.Has(attr.UserName) // nothing else would single the session out
		if p.Identifies(t) || nameless || t == attr.FramedIPv6Address && p.Identifies(attr.FramedIPAddress) {
			b.Bytes(t, value)
		}
	}
	return err
}
