package command

import (
	"strings"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/loginrule"
)

// Attributes are the attributes by which a NAS names itself and a session, as it sent them.
// An absent attribute is "". Octets that are not clean text have the `\hex:` form of edge/aaa.
type Attributes struct {
	NASIdentifier   string
	NASIP           string // NAS-IP-Address
	NASIPv6         string // NAS-IPv6-Address
	NASPort         string // NAS-Port in decimal
	NASPortID       string // NAS-Port-Id
	FramedIPv6      string // Framed-IPv6-Address
	FramedPrefix    string // Framed-IPv6-Prefix; several are separated by commas
	DelegatedPrefix string // Delegated-IPv6-Prefix; several are separated by commas

	Source  string // the packet's source address, if the NAS is registered as a prefix
	Circuit string // see uptime.Circuit; it needs LevelOutages
}

// sourceMark joins Source to NASIP where they are stored, so that attributes without a Source take no room for one.
// It joins Circuit to NASPort in the same way.
const sourceMark = "@"

// Append writes the attributes.
func (a *Attributes) Append(w *canon.Writer) {
	for _, f := range a.Fields() {
		switch {
		case f == &a.NASIP && a.Source != "":
			w.String(a.NASIP + sourceMark + a.Source)
		case f == &a.NASPort && a.Circuit != "":
			w.String(a.NASPort + sourceMark + a.Circuit)
		default:
			w.String(*f)
		}
	}
}

// Read reads what Append wrote.
func (a *Attributes) Read(r *canon.Reader) {
	for _, f := range a.Fields() {
		*f = r.String()
	}
	if ip, source, _ := strings.Cut(a.NASIP, sourceMark); source != "" {
		a.NASIP, a.Source = ip, source
	}
	if port, circuit, _ := strings.Cut(a.NASPort, sourceMark); circuit != "" {
		a.NASPort, a.Circuit = port, circuit
	}
}

// Fields lists the attributes in the order in which they are stored.
func (a *Attributes) Fields() [8]*string {
	return [...]*string{&a.NASIdentifier, &a.NASIP, &a.NASIPv6, &a.NASPort, &a.NASPortID, &a.FramedIPv6, &a.FramedPrefix, &a.DelegatedPrefix}
}

// Details are what an Accounting or a Reserve carries from LevelIdentity on.
type Details struct {
	Attributes

	Subscription string // that an echoed Class names
	Parent       string // Acct-Session-Id of the session of which this one may be a service
	Delay        uint32 // Acct-Delay-Time, seconds

	Present      bool // false: the command has no details, and the other fields are not stored
	IsService    bool // a vendor attribute says that this is a service of Parent
	Dated        bool // the event time is the NAS's Event-Timestamp, not the time of arrival
	HasDelay     bool // Acct-Delay-Time was present
	RaisesVolume bool // the NAS accepts a new volume limit by CoA
	RaisesTime   bool // the NAS accepts a new Session-Timeout by CoA
	Resolved     bool // login rules have found Subscription, so User-Name does not decide

	InGarden    bool // an echoed Class is of a login to the walled garden
	NotInGarden bool // it is of a normal login, in a region that has had a garden

	Learn loginrule.Learned // of a Reserve: the place to which a granted login binds the subscription

	// These need LevelLines.
	PPP      bool   // Framed-Protocol is PPP
	HasClass bool   // Subscription is from an echoed Class, not from login rules
	Outer    string // of a Reserve: the outer EAP identity, if it is not the login

	Routes string // of an Accounting: see journal.Remarks. It needs LevelGiven

	Quirks Quirks // of an Accounting; they need LevelQuirks
}

// Quirks are how a NAS differs from the standards, by its profile or by the request itself.
type Quirks struct {
	Reversed    bool // In counts the download, and Out the upload
	StopResets  bool // the NAS sets its counters to zero after each Stop, also if the session continues
	NamesSpeeds bool // a CoA with new speeds must name the old ones
}

// flags lists the stored bits, the lowest first. The arguments say that Learn, Outer and Routes are stored.
func (d *Details) flags(learns, outer, routes *bool) [16]*bool {
	return [...]*bool{
		&d.IsService, &d.Dated, &d.HasDelay, &d.RaisesVolume, &d.RaisesTime, &d.Resolved, learns, &d.InGarden, &d.NotInGarden,
		&d.PPP, &d.HasClass, outer, routes, &d.Quirks.Reversed, &d.Quirks.StopResets, &d.Quirks.NamesSpeeds,
	}
}

// appendTail writes the end of an Accounting or a Reserve: the called number, then the details.
func (d *Details) appendTail(w *canon.Writer, called string) {
	if !d.Present {
		appendCalled(w, called)
		return
	}
	w.String(called)
	d.Append(w)
	w.String(d.Subscription)
	w.String(d.Parent)
	w.Uvarint(uint64(d.Delay))
	var bits uint64
	learns, outer, routes := d.Learn != loginrule.Learned{}, d.Outer != "", d.Routes != ""
	for i, f := range d.flags(&learns, &outer, &routes) {
		if *f {
			bits |= 1 << i
		}
	}
	w.Uvarint(bits)
	if learns {
		w.String(d.Learn.MAC)
		w.String(d.Learn.Line)
		w.Varint(d.Learn.Reset)
	}
	if outer {
		w.String(d.Outer)
	}
	if routes {
		w.String(d.Routes)
	}
}

// readTail reads what appendTail wrote for a command with details, and returns the called number.
func (d *Details) readTail(r *canon.Reader) (called string) {
	called, d.Present = r.String(), true
	d.Read(r)
	d.Subscription, d.Parent, d.Delay = r.String(), r.String(), r.Uint32()
	var learns, outer, routes bool
	bits, flags := r.Uvarint(), d.flags(&learns, &outer, &routes)
	for i, f := range flags {
		*f = bits&(1<<i) != 0
	}
	if learns {
		d.Learn.MAC, d.Learn.Line, d.Learn.Reset = r.String(), r.String(), r.Varint()
	}
	if outer {
		d.Outer = r.String()
	}
	if routes {
		d.Routes = r.String()
	}
	if bits>>len(flags) != 0 || outer && d.Outer == "" || routes && d.Routes == "" || learns && d.Learn == (loginrule.Learned{}) {
		r.Fail("flags %#x of a request's details are not known", bits)
	}
	return called
}

// EndSession ends one open session on behalf of staff. It needs LevelEndSession.
//
// Without Clear, a Disconnect is queued and the session stays open until its NAS ends it. With Clear,
// the session is closed in the region alone, which frees its slot and the money reserved for it; it
// opens again if the NAS goes on reporting it.
//
// The result is OK; Repeated if a Disconnect is already queued; Refused with ReasonUnknown if no such
// session is open; or Overloaded if the queue of effects is full.
type EndSession struct {
	Meta
	Session journal.SessionKey
	Clear   bool
}

func (*EndSession) kind() kind { return kindEndSession }
