//meridian:norace

package loginrule

import "testing"

func TestParseMAC(t *testing.T) {
	for want, texts := range map[string][]string{
		"02:00:5e:10:00:0a": {"02:00:5E:10:00:0A", "02-00-5e-10-00-0a", "0200.5e10.000a", "02005e-10000a", "02005E10000A", "2:0:5e:10:0:a"},
		"":                  {"", "02:00:5e:10:00", "02:00-5e:10:00:0a", "192.168.100.200", "02005e10000g", ":::::::::::"},
	} {
		for _, text := range texts {
			if got := ParseMAC(text); got != want {
				t.Errorf("%q is read as %q, want %q", text, got, want)
			}
		}
	}
}

// What the centre lists must name the same identifier when it is typed again.
func FuzzIdentifiers(f *testing.F) {
	f.Add("0200.5e10.000a", "0x3078")
	f.Add("+1 (555) 0100", " \x00")
	f.Fuzz(func(t *testing.T, value, within string) {
		for _, parse := range []func(string) string{ParseMAC, ParseNumber, AgentID} {
			if once := parse(value); parse(once) != once {
				t.Errorf("%q becomes %q, then %q", value, once, parse(once))
			}
		}
		id := Identifier{Circuit, value, within}
		if again, ok := ParseKey(id.Key()); !ok || again != id {
			t.Errorf("%q is read back as %q", id, again)
		}
	})
}
