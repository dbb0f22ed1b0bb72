package aaa

import (
	"testing"

	"meridian/internal/pure/region/pool"
	"meridian/internal/setting/reply"
	"meridian/radius/attr"
)

func TestTheGardenAdmitsOnlyWhereThereIsAFilter(t *testing.T) {
	const unpaid = `subscriber ann prepaid-volume 0; setting walled-garden region {"filter":"pay","reasons":["no_balance"],` +
		`"speed_kbps":512,"minutes":10};`
	playScripts(t, []script{
		{"PPP at accel-ppp", "accel-ppp coa", unpaid + "refused user=ann ppp=1 porttype=5"},
		{"IPoE at accel-ppp", "accel-ppp coa", unpaid + "login user=ann porttype=15; sent 27 600 600"},
		{"PPP at MikroTik", "mikrotik coa", unpaid + "login user=ann ppp=1; sent 27 600 600"},
		{"pppd", "pppd coa", unpaid + "refused user=ann ppp=1"},
	})
}

func TestTheGardenGivesIPv6OnlyIfItsFilterCoversIt(t *testing.T) {
	const framedIPv6Pool = 100
	for _, c := range []struct {
		name, covers string
		want         bool
	}{{"by default", "", false}, {"the filter covers IPv6", `"ipv6":true,`, true}} {
		s := newStage(t, "mikrotik", true)
		s.playAll("subscriber ann prepaid-volume 0; subscriber bob prepaid-volume 20")
		s.putSetting(pool.Kind, "main", `{"ipv4":["10.0.0.1-10.0.0.9"],"ipv6":"2001:db8:1::/60","delegated":"2001:db8::/54"}`)
		s.putSetting(reply.KindNAS, nasID, `{"attributes":["Framed-IPv6-Pool = local"]}`)
		s.putSetting(reply.KindGarden, reply.GardenKey, `{`+c.covers+`"filter":"pay","reasons":["no_balance"],"speed_kbps":512,"minutes":10}`)
		for login, want := range map[string]bool{"ann": c.want, "bob": true} {
			s.playAll("login ppp=1 user=" + login)
			s.step = c.name + ", " + login
			s.want(s.accepted.Has(attr.FramedIPAddress), true)
			for _, kind := range []attr.Type{attr.FramedIPv6Prefix, attr.DelegatedIPv6Prefix, framedIPv6Pool} {
				s.want(s.accepted.Has(kind), want)
			}
		}
	}
}

//meridian:deep
func TestAGenericEAPDeviceGetsTheGardenOnlyByName(t *testing.T) {
	t.Parallel()
	const garden = `{"filter":"pay","reasons":["barred"],"speed_kbps":512,"minutes":10`
	s := newEAPSite(t)
	s.feed(s.region.nas("local", "127.0.0.1", "generic", "127.0.0.1:3799"))
	s.bar("alice")
	s.putSetting(reply.KindGarden, reply.GardenKey, garden+`}`)
	s.expect("alice", "barred", peer("eap=PEAP"))
	s.putSetting(reply.KindGarden, reply.GardenKey, garden+`,"nas":["local"]}`)
	s.expect("alice", "garden", peer("eap=PEAP"))
}
