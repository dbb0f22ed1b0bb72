package tariff

import (
	"fmt"
	"testing"
)

// mobile is data, calls and television in one package.
func mobile() *Offering {
	return &Offering{
		ID: "m", Version: 1, Name: "M", Currency: "EUR", Service: "mobile", Services: []string{"voice", "tv"},
		Usage: []Usage{
			{Name: "data", Unit: Bytes, Rates: []Rate{{Price: Price{1, 1000}}}},
			{Name: "calls", Service: "voice", Unit: Seconds, Rates: []Rate{{Price: Price{1000, 1}}}},
		},
		Profile:     Profile{SessionLimit: 1, InterimSeconds: 60, DownBps: 50, BarZones: []string{"far"}, Pool: "p"},
		Reservation: Reservation{Quota: 10_000_000, TTLSeconds: 180}, Overrun: Owed,
	}
}

// What edges cannot do for the sessions of a service is refused, by name.
func TestLiveServices(t *testing.T) {
	slow := NamedProfile{Name: "slow", Profile: Profile{UpBps: 1, DownBps: 1}}
	pay := NamedProfile{Name: "pay", Profile: Profile{Garden: "pay"}}
	stop := NamedProfile{Name: "stop", Profile: Profile{BarService: true}}
	film := func(p NamedProfile) NamedProfile { p.Service = "tv"; return p }
	lead := func(o *Offering, profiles ...NamedProfile) {
		for _, p := range profiles {
			o.Profiles = append(o.Profiles, p)
			o.Switches = append(o.Switches, Switch{[]Condition{{Kind: BalanceZero}}, p.Name})
		}
	}
	for _, c := range []struct {
		name   string
		change func(o *Offering)
		want   string
	}{
		{"as it is", func(*Offering) {}, "[]"},
		{"a switch that bars leaves speeds alone", func(o *Offering) { lead(o, stop) }, "[]"},
		{"a switch to a limit", func(o *Offering) { lead(o, slow, film(slow)) }, "[]"},
		{"a garden that none leads out of", func(o *Offering) { lead(o, pay) }, "[profile.garden]"},
		{"two that hold always", func(o *Offering) {
			o.Profiles = []NamedProfile{film(slow), film(stop)}
		}, "[services[1]]"},
		{"a call's reservation without a time to live", func(o *Offering) {
			o.Usage[0].Rates[0].Price.Amount, o.Reservation = 0, Reservation{}
		}, "[reservation.ttl]"},
		{"octets held beside calls", func(o *Offering) { o.Service, o.Services[0] = "voice", "mobile"; o.Usage[0].Service = "mobile" }, "[usage[0].unit]"},
		{"an allowance that blocks calls", func(o *Offering) {
			o.Usage[0].Rates[0].Price.Amount = 0
			o.Allowances = []Allowance{{Name: "minutes", Unit: Seconds, Amount: 1, Blocking: true}}
		}, "[]"},
		{"one that blocks what is free", func(o *Offering) {
			o.Usage[0].Rates[0].Price.Amount = 0
			o.Allowances = []Allowance{{Name: "volume", Unit: Bytes, Amount: 1, Blocking: true}}
		}, "[]"},
		{"and ends", func(o *Offering) {
			o.Usage[0].Rates[0].Price.Amount = 0
			o.Allowances = []Allowance{{Name: "volume", Unit: Bytes, Amount: 1, Blocking: true, ValidFor: &Period{Day, 1}}}
		}, "[allowances[0].blocking]"},
		{"and nothing is held ahead of", func(o *Offering) {
			o.Usage, o.Reservation = o.Usage[:1], Reservation{}
			o.Usage[0].Rates[0].Price.Amount = 0
			o.Allowances = []Allowance{{Name: "volume", Unit: Bytes, Amount: 1, Blocking: true}}
		}, "[allowances[0].blocking]"},
	} {
		o := mobile()
		c.change(o)
		got := []string{}
		for _, f := range Faults(o.Live()) {
			got = append(got, f.Path)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: %v, want %s", c.name, got, c.want)
		}
	}
}

// The profile of a service is its own where nothing leads to it, and else has the offering's
// limits, but no speed; a call holds as long ahead as its reservation lives.
func TestProfileOfAService(t *testing.T) {
	o := mobile()
	o.Profiles = []NamedProfile{{Name: "lines", Service: "voice", Profile: Profile{SessionLimit: 4}}}
	for service, want := range map[string]Profile{
		"":       o.Profile,
		"mobile": o.Profile,
		"voice":  {SessionLimit: 4, InterimSeconds: 60, BarZones: []string{"far"}},
		"tv":     {SessionLimit: 1, InterimSeconds: 60, BarZones: []string{"far"}},
	} {
		if got := o.ProfileOf(service); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%q: %v, want %v", service, got, want)
		}
	}
	if a, b := o.QuotaOf(&o.Usage[0]), o.QuotaOf(&o.Usage[1]); a != 10_000_000 || b != 180 {
		t.Errorf("held ahead are %d octets and %d s", a, b)
	}
}

func TestAPriceBehindAFreeComponentIsNotPublished(t *testing.T) {
	o := mobile()
	o.Usage = []Usage{{Name: "data", Unit: Bytes, Rates: []Rate{{Price: Price{Per: 1}}}}, {Name: "time", Unit: Seconds, Rates: []Rate{{Price: Price{Amount: 1, Per: 1}}}}}
	if faults := Faults(o.Publishable()); len(faults) != 1 || faults[0].Path != "usage[1].name" {
		t.Errorf("behind it: %v", faults)
	}
	o.Usage[0], o.Usage[1] = o.Usage[1], o.Usage[0]
	if err := o.Publishable(); err != nil {
		t.Errorf("before it: %v", err)
	}
}
