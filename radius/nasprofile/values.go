package nasprofile

import (
	"cmp"
	"math"
	"net/netip"
	"strconv"
)

// NoLimit is the speed that takes a limit off a running session.
const NoLimit = math.MaxInt64

// fastest stands for NoLimit in a profile without a highest speed. It fits 32 bits, which every NAS holds.
const fastest = 4_294_000_000

// MaxShortVolume is the highest volume limit for a NAS that counts in 32 bits. A counter would wrap between two checks of
// a limit that is nearer to its end.
const MaxShortVolume = 4_000_000_000

// Values are what a session is given, in neutral terms. A zero field is absent.
type Values struct {
	UpBps, DownBps int64 // as the subscriber sees up and down
	VolumeBytes    int64 // both directions, since the session's start
	TimeSeconds    int64 // since the session's start
	UsedSeconds    int64 // the part of TimeSeconds that has passed
	InterimSeconds int64
	Pool, Garden   string

	OldUpBps, OldDownBps int64 // in a CoA with speeds: those that they replace

	Login, Subscription string

	FramedIP                    netip.Addr
	IPv6Prefix, DelegatedPrefix netip.Prefix

	PPP    bool // the request has Framed-Protocol = PPP
	Walled bool // a blocked subscriber's session: no extra attribute may replace its speed
	NoIPv6 bool // the session gets no IPv6 address, prefix or pool, from whatever source
}

// facts is a set of values that are present.
type facts uint16

const (
	hasUp facts = 1 << iota
	hasDown
	hasVolume
	hasGigawords
	hasTime
	hasInterim
	hasPool
	hasGarden
	hasLogin
	hasSubscription
	isPPP
	hasOldUp
	hasOldDown

	hasSpeed    = hasUp | hasDown
	hasOldSpeed = hasOldUp | hasOldDown // both are present if one is
)

// sends reports whether a line is sent with these values, whose facts are f.
func (v *Values) sends(l *line, f facts) bool { return l.applies(f) && (!v.NoIPv6 || !l.givesIPv6()) }

func (v *Values) facts() (f facts) {
	for i, present := range [...]bool{
		v.UpBps > 0, v.DownBps > 0, v.VolumeBytes > 0, v.VolumeBytes>>32 > 0, v.TimeSeconds > 0, v.InterimSeconds > 0,
		v.Pool != "", v.Garden != "", v.Login != "", v.Subscription != "", v.PPP,
	} {
		if present {
			f |= 1 << i
		}
	}
	if f&hasSpeed != 0 && (v.OldUpBps > 0 || v.OldDownBps > 0) {
		f |= hasOldSpeed
	}
	return f
}

// unit is how a placeholder writes its value.
type unit uint8

const (
	plain unit = iota
	kbit
	mbit
	rate // with k or M where that is exact
	lowWord
	highWord
	kibibytes
	mebibytes
	short // at most MaxShortVolume
	left  // of the time limit
	words // not a number
)

type placeholder struct {
	of   facts
	unit unit
}

var placeholders = map[string]placeholder{
	"up": {hasUp, plain}, "up_kbit": {hasUp, kbit}, "up_mbit": {hasUp, mbit}, "up_rate": {hasUp, rate},
	"down": {hasDown, plain}, "down_kbit": {hasDown, kbit}, "down_mbit": {hasDown, mbit}, "down_rate": {hasDown, rate},
	"old_up": {hasOldUp, plain}, "old_up_kbit": {hasOldUp, kbit}, "old_up_mbit": {hasOldUp, mbit},
	"old_down": {hasOldDown, plain}, "old_down_kbit": {hasOldDown, kbit}, "old_down_mbit": {hasOldDown, mbit},
	"old_up_rate": {hasOldUp, rate}, "old_down_rate": {hasOldDown, rate},
	"volume": {hasVolume, plain}, "volume_low": {hasVolume, lowWord}, "volume_high": {hasVolume | hasGigawords, highWord},
	"volume_kib": {hasVolume, kibibytes}, "volume_mib": {hasVolume, mebibytes},
	"volume_32": {hasVolume, short}, "time_left": {hasTime, left},
	"time": {hasTime, plain}, "interim": {hasInterim, plain},
	"pool": {hasPool, words}, "garden": {hasGarden, words}, "login": {hasLogin, words}, "subscription": {hasSubscription, words},
}

var conditions = map[string]facts{"speed": hasSpeed, "volume": hasVolume, "time": hasTime, "pool": hasPool, "garden": hasGarden, "ppp": isPPP}

// part is literal text, or a placeholder.
type part struct {
	text string
	placeholder
	times, over int64 // the share of a speed; 0 = all of it
}

// number is the value of a numeric placeholder. Rounding down never turns a limit into 0, which means none.
func (x *part) number(p *Profile, v *Values) int64 {
	var n int64
	switch x.of {
	case hasUp:
		n = p.speed(v.UpBps, x.times, x.over)
	case hasDown:
		n = p.speed(v.DownBps, x.times, x.over)
	case hasOldUp:
		n = p.speed(v.OldUpBps, x.times, x.over)
	case hasOldDown:
		n = p.speed(v.OldDownBps, x.times, x.over)
	case hasTime:
		n = v.TimeSeconds
	case hasInterim:
		n = v.InterimSeconds
	default:
		n = v.VolumeBytes
	}
	if n <= 0 {
		return 0
	}
	switch x.unit {
	case kbit:
		return max(n/1000, 1)
	case mbit:
		return max(n/1_000_000, 1)
	case lowWord:
		return n & math.MaxUint32
	case highWord:
		return n >> 32
	case kibibytes:
		return max(n>>10, 1)
	case mebibytes:
		return max(n>>20, 1)
	case short:
		return min(n, MaxShortVolume)
	case left:
		return max(n-v.UsedSeconds, 1)
	}
	return n
}

func (p *Profile) speed(bps, times, over int64) int64 {
	if bps == NoLimit || bps == 0 && p.spec.NoZeroSpeed {
		return cmp.Or(p.spec.MaxSpeed, fastest)
	}
	if times != 0 {
		bps = min(bps, math.MaxInt64/times) * times / over
	}
	return min(bps, cmp.Or(p.spec.MaxSpeed, bps))
}

func (x *part) append(dst []byte, p *Profile, v *Values) []byte {
	switch x.of {
	case 0:
		return append(dst, x.text...)
	case hasPool:
		return append(dst, v.Pool...)
	case hasGarden:
		return append(dst, v.Garden...)
	case hasLogin:
		return append(dst, v.Login...)
	case hasSubscription:
		return append(dst, v.Subscription...)
	}
	n := x.number(p, v)
	switch {
	case x.unit != rate || n == 0 || n%1000 != 0:
		return strconv.AppendInt(dst, n, 10)
	case n%1_000_000 == 0:
		return append(strconv.AppendInt(dst, n/1_000_000, 10), 'M')
	}
	return append(strconv.AppendInt(dst, n/1000, 10), 'k')
}
