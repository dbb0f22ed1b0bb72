// Package nasprofile turns what a session is given into the attributes that one make of NAS understands. A profile is
// data: lines such as `Mikrotik-Rate-Limit = "{up_rate}/{down_rate}"`, compiled once against a dictionary. Lists of extra
// attributes have the same lines, and are laid over a profile. Everything here is pure.
package nasprofile

import (
	"fmt"
	"slices"
	"strings"

	"meridian/radius/attr"
	"meridian/radius/dictionary"
)

// Spec is a vendor profile as it is written and stored.
type Spec struct {
	Description string   `json:"description,omitempty" maxLength:"200"`
	Accept      []string `json:"accept" doc:"The lines of an Access-Accept."`
	CoA         []string `json:"coa,omitempty" doc:"The lines of a CoA-Request. Without any, sessions are only disconnected."`
	Identify    []string `json:"identify" doc:"The attributes that name a session in a CoA-Request and a Disconnect-Request."`
	CoARepeats  bool     `json:"coa_repeats,omitempty" doc:"A CoA carries every current value, and not only the change."`
	MaxSpeed    int64    `json:"max_speed,omitempty" doc:"The highest speed that the NAS takes, in bit/s."`
	NoZeroSpeed bool     `json:"no_zero_speed,omitempty" doc:"A direction without a limit gets the highest speed, and not 0."`
	MinInterim  int64    `json:"min_interim,omitempty" doc:"The shortest interim interval that the NAS takes, in seconds. Without it and interim_step, those of the NAS's vendor apply."`
	InterimStep int64    `json:"interim_step,omitempty" doc:"The NAS rounds the interim interval up to a multiple of so many seconds."`

	ReversedCounters bool `json:"reversed_counters,omitempty" doc:"The NAS reports the download as input, and the upload as output."`
	StopResets       bool `json:"stop_resets,omitempty" doc:"The NAS may send a Stop and a Start in place of an Interim-Update, and counts bytes from zero after each Stop."`
}

// longestInterim bounds MinInterim and InterimStep, in seconds.
const longestInterim = 3600

// Identifiers lists the attributes by which a profile can name a session.
func Identifiers() []string {
	return []string{
		"User-Name", "Acct-Session-Id", "Framed-IP-Address", "NAS-Identifier", "NAS-IP-Address", "NAS-IPv6-Address",
		"Calling-Station-Id", "NAS-Port", "NAS-Port-Id", "Service-Type",
	}
}

// Profile is a compiled Spec. It is read-only.
type Profile struct {
	name            string
	spec            Spec
	accept, coa     []line
	inAccept, inCoA facts
	identify        []attr.Type
}

// Compile checks a profile. The error is an *Error.
func Compile(d *dictionary.Dictionary, name string, spec Spec) (p *Profile, err error) {
	p = &Profile{name: name, spec: spec}
	if p.accept, err = compileLines(d, "accept", spec.Accept); err != nil {
		return nil, err
	}
	if p.coa, err = compileLines(d, "coa", spec.CoA); err != nil {
		return nil, err
	}
	p.inAccept, p.inCoA = carried(p.accept), carried(p.coa)
	switch {
	case p.inAccept&hasInterim == 0:
		return nil, &Error{Field: "accept", Problem: "usage is charged from interim updates: add the line Acct-Interim-Interval = {interim}"}
	case p.inAccept&hasTime == 0:
		return nil, &Error{Field: "accept", Problem: "prepaid time needs a limit: add the line Session-Timeout = {time}"}
	case spec.MaxSpeed < 0 || spec.MaxSpeed > 0 && spec.MaxSpeed < 1_000_000:
		return nil, &Error{Field: "max_speed", Problem: "give at least 1000000 bit/s, or leave it out"}
	case spec.MinInterim < 0 || spec.MinInterim > longestInterim:
		return nil, &Error{Field: "min_interim", Problem: "give at most 3600 seconds, or leave it out"}
	case spec.InterimStep < 0 || spec.InterimStep > longestInterim:
		return nil, &Error{Field: "interim_step", Problem: "give at most 3600 seconds, or leave it out"}
	}
	for _, name := range spec.Identify {
		if !slices.ContainsFunc(Identifiers(), func(known string) bool { return strings.EqualFold(known, name) }) {
			return nil, &Error{Field: "identify", Problem: fmt.Sprintf("%q cannot name a session: use %s", name, strings.Join(Identifiers(), ", "))}
		}
		p.identify = append(p.identify, attr.Type(d.Lookup(name).Number))
	}
	if !p.Identifies(attr.AcctSessionID) && !p.Identifies(attr.UserName) {
		return nil, &Error{Field: "identify", Problem: "a request could end other subscribers' sessions: include Acct-Session-Id or User-Name"}
	}
	return p, nil
}

// carried is the set of values that lines send. A condition sends no value, but it can switch a garden on.
func carried(lines []line) (f facts) {
	for _, l := range lines {
		f |= l.uses & hasGarden
		for _, x := range l.parts {
			f |= x.of
		}
	}
	return f
}

// Name is the name that the profile was compiled with.
func (p *Profile) Name() string { return p.name }

// Spec returns the profile as it was written. The caller must not change its lists.
func (p *Profile) Spec() Spec { return p.spec }

// Identifies reports whether a CoA or Disconnect names the session by an attribute.
func (p *Profile) Identifies(t attr.Type) bool { return slices.Contains(p.identify, t) }

// RaisesVolume reports whether a CoA can raise the volume limit of a session.
func (p *Profile) RaisesVolume() bool { return p.inCoA&hasVolume != 0 }

// RaisesTime reports whether a CoA can raise the time limit of a session.
func (p *Profile) RaisesTime() bool { return p.inCoA&hasTime != 0 }

// ChangesService reports whether a CoA can change the speed or the garden of a session.
func (p *Profile) ChangesService() bool { return p.inCoA&(hasSpeed|hasGarden) != 0 }

// NamesOldSpeeds reports whether a CoA with new speeds names those that it replaces.
func (p *Profile) NamesOldSpeeds() bool { return p.inCoA&hasOldSpeed != 0 }

// Replaces reports whether a change has speeds that differ from its old ones as the NAS is sent them.
func (p *Profile) Replaces(change *Values) bool {
	same := func(a, b int64) bool { return p.speed(a, 0, 0) == p.speed(b, 0, 0) }
	return change.facts()&hasOldSpeed == 0 || !same(change.UpBps, change.OldUpBps) || !same(change.DownBps, change.OldDownBps)
}

// Extras is a compiled list of extra attributes. It is read-only, and nil is an empty list.
type Extras []line

// CompileExtras checks a list of extra attributes. The error is an *Error of the field "attributes".
func CompileExtras(d *dictionary.Dictionary, lines []string) (Extras, error) {
	const field = "attributes"
	list, err := compileLines(d, field, lines)
	if slices.ContainsFunc(list, func(l line) bool { return l.ID == standard(attr.AcctInterimInterval).ID }) {
		return nil, &Error{Field: field, Problem: "Acct-Interim-Interval cannot be set: change the interim interval of the offering"}
	}
	return list, err
}
