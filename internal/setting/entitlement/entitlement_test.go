//meridian:norace

package entitlement

import (
	"crypto/ed25519"
	"fmt"
	"testing"
)

func TestViewers(t *testing.T) {
	grants := map[string]Grant{
		"tv": {Packages: []string{"news", "basic"}, Devices: 2}, "hotel": {Packages: []string{"basic"}},
		"sport": {Packages: []string{"sport", "news"}, Devices: 1, AddOn: true},
	}
	tv, sport := Service{ID: "a", Offering: "tv"}, Service{ID: "s", Offering: "sport"}
	for name, c := range map[string]struct {
		account []Service
		want    string
	}{
		"another plan":        {[]Service{{ID: "a", Offering: "internet"}}, "map[]"},
		"terminated":          {[]Service{{ID: "a", Offering: "tv", Terminated: true}}, "map[]"},
		"barred and unpaid":   {[]Service{{ID: "a", Offering: "tv", Barred: true, Unpaid: true}}, "map[a:{barred [basic news] 2}]"},
		"add-on":              {[]Service{sport, tv}, "map[a:{ [basic news sport] 3}]"},
		"unpaid add-on":       {[]Service{tv, {ID: "s", Offering: "sport", Unpaid: true}}, "map[a:{ [basic news] 2}]"},
		"paused with add-on":  {[]Service{{ID: "a", Offering: "tv", Paused: true}, sport}, "map[a:{paused [basic news sport] 3}]"},
		"add-on alone":        {[]Service{sport}, "map[s:{ [news sport] 1}]"},
		"no limit stays none": {[]Service{{ID: "a", Offering: "hotel"}, sport}, "map[a:{ [basic news sport] 0}]"},
		"one add-on for two":  {[]Service{{ID: "b", Offering: "tv"}, tv, sport}, "map[a:{ [basic news sport] 3} b:{ [basic news] 2}]"},
		"two add-ons for two": {[]Service{{ID: "b", Offering: "tv"}, tv, sport, {ID: "t", Offering: "sport"}},
			"map[a:{ [basic news sport] 3} b:{ [basic news sport] 3}]"},
	} {
		if got := fmt.Sprint(Viewers(grants, c.account)); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestStreamsOfAPackage(t *testing.T) {
	m := MediaServer{Streams: map[string][]string{"sport": {"arena", "match-*"}}}
	for stream, want := range map[string]bool{
		"arena": true, "arena2": false, "match-1": true, "sport": false, "basic": true, "basic/one": true, "basics": false,
		"basic/../films/one": false, "": false,
	} {
		if got := m.Includes([]string{"basic", "sport"}, stream); got != want {
			t.Errorf("%q: got %v", stream, got)
		}
	}
}

func FuzzToken(f *testing.F) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	m := MediaServer{PublicKey: key.Public().(ed25519.PublicKey)}
	f.Add("sub-1")
	f.Add(NewToken(key, "sub-1", "old"))
	f.Fuzz(func(t *testing.T, text string) {
		if token, ok := ParseToken(text); ok && m.Issued(token, "new") {
			t.Errorf("%q is accepted", text)
		}
		token, ok := ParseToken(NewToken(key, "s"+text, "new"))
		if !ok || token.Subscription != "s"+text || !m.Issued(token, "new") {
			t.Errorf("the token of %q is read as %+v", text, token)
		}
	})
}
