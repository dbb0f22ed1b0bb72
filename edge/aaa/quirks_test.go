package aaa

import (
	"reflect"
	"testing"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/radius/dictionary"
)

func TestQuirksOfAccounting(t *testing.T) {
	const line = " user=ann id=a mac=02:00:00:00:00:01 "
	for name, c := range map[string]struct{ vendor, steps string }{
		"pfSense's Stop and Start": {"pfsense", "login" + line + "; start" + line +
			"; sleep 60; stop" + line + "time=60 out=100MB; start" + line +
			"; sleep 60; stop" + line + "time=120 out=150MB; start" + line +
			"; sleep 60; stop" + line + "time=180 out=250MB; charged ann 1.00; online ann 0"},
		"a Disconnect by staff that fails": {"mikrotik", "login" + line + "; start" + line + "; end ann; failed 1" +
			"; sleep 60; interim" + line + "time=60; failed 2; sleep 60; stop" + line + "time=120; failed 2"},
	} {
		t.Run(name, func(t *testing.T) {
			newStage(t, c.vendor, false).playAll("subscriber ann prepaid-volume 20;" + c.steps)
		})
	}
}

func TestDirectionsOfCounters(t *testing.T) {
	const line = " user=ann id=a "
	const reversing = `setting radius-profile generic {"reversed_counters":true,"identify":["User-Name"],` +
		`"accept":["Session-Timeout={time}","Acct-Interim-Interval={interim}"]};`
	for name, c := range map[string]struct {
		setting, says string
		up            uint64
	}{
		"as the standard has them":       {"", "", 9},
		"CoovaChilli by default":         {"", "viewpoint=2", 1},
		"CoovaChilli with swapoctets":    {"", "viewpoint=1", 9},
		"a profile that reverses them":   {reversing, "", 1},
		"the request wins over the same": {reversing, "viewpoint=1", 9},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, "generic", false)
			s.playAll("subscriber ann flat 0;" + c.setting)
			s.handler.Refresh()
			s.playAll("start" + line + c.says + "; sleep 60; interim" + line + "time=60 in=9 out=1 " + c.says)
			s.View(func(st *fsm.State) {
				online := st.OnlineOf("sub-ann")[0]
				s.want(online.In, c.up)
				s.want(online.Out, 10-c.up)
			})
		})
	}
}

func TestJunosIsSentTheServiceThatItHas(t *testing.T) {
	id := dictionary.Pair{Name: "Acct-Session-Id", Value: "s"}
	off := func(v string) dictionary.Pair { return dictionary.Pair{Name: "ERX-Service-Deactivate", Value: v} }
	on := func(v string) dictionary.Pair { return dictionary.Pair{Name: "ERX-Service-Activate:1", Value: v} }
	for name, c := range map[string]struct {
		effect fsm.Effect
		want   []dictionary.Pair // nil if nothing is sent
	}{
		"other speeds": {fsm.Effect{OldUpBps: 10, OldDownBps: 50, UpBps: 1, DownBps: 2},
			[]dictionary.Pair{id, off("rate-limit(10,50)"), on("rate-limit(1,2)")}},
		"an unlimited direction": {fsm.Effect{OldDownBps: 50, DownBps: 2},
			[]dictionary.Pair{id, off("rate-limit(4294000000,50)"), on("rate-limit(4294000000,2)")}},
		"a login without speeds": {fsm.Effect{UpBps: 1, DownBps: 2}, []dictionary.Pair{id, on("rate-limit(1,2)")}},
		"the same speeds":        {fsm.Effect{OldDownBps: 2, UpBps: fsm.NoLimit, DownBps: 2}, nil},
		"only another garden": {fsm.Effect{OldUpBps: 1, OldDownBps: 2, UpBps: 1, DownBps: 2, Garden: "pay"},
			[]dictionary.Pair{id, {Name: "ERX-Ingress-Policy-Name", Value: "pay"}}},
	} {
		c.effect.Kind, c.effect.Session = fsm.EffectProfile, journal.SessionKey{ID: "s"}
		var got []dictionary.Pair
		if p := profileOf("juniper"); needsRequest(&c.effect, p) {
			list, err := effectAttributes(&c.effect, p, authorized{})
			if err != nil {
				t.Fatal(name, err)
			}
			got = dictionary.Builtin().Describe(list)
		}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
