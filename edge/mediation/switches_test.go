package mediation

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"meridian/internal/format/cdr"
	"meridian/internal/pure/feed"
)

func newSwitch(t *testing.T, source string) *region {
	r := newRegion(t, func(r *region) {
		r.put(feed.KindSubscription, "bob", &feed.Subscription{ID: "bob", Account: "a", Login: "bob", Offering: "ann"})
	})
	r.set(cdr.Kind, "pbx", `{"zone":"UTC",`+source+`}`)
	return r
}

// sample returns a file of testdata with ann's calls, in the hours before the region's present.
func (r *region) sample(name string) string {
	content, err := os.ReadFile("testdata/" + name)
	r.must(err)
	return strings.NewReplacer("2026-12-23 14", "2027-02-01 10", "2026-12-23 13", "2027-02-01 10", "2026-12-23", "2027-02-01",
		`"w2"`, `"ann"`, `"w3"`, `"ann"`, "030123456", "+4930123456").Replace(string(content))
}

func TestFilesOfSwitches(t *testing.T) {
	r := newSwitch(t, `"format":"asterisk"`)
	r.upload(r.node(), r.sample("cdr-local-channel.csv"), cdr.Counts{Charged: 1, Skipped: 1})
	r.spent(54)

	m, custom := r.node(), r.sample("cdr-asterisk-custom-layout.csv")
	r.upload(m, custom, cdr.Counts{Errors: 3})
	for _, row := range m.Queue(cdr.Selection{}) {
		if !strings.Contains(row.Problem.Message, "column order") {
			t.Errorf("line %d: %v", row.Line, &row.Problem)
		}
	}
	r.set(cdr.Kind, "pbx",
		`{"format":"csv","zone":"UTC","columns":{"subscriber":"16","called":"3","start":"10","seconds":"13","channel":"5","dstchannel":"6"}}`)
	r.upload(m, custom, cdr.Counts{Charged: 3})
	r.spent(54 + 90)

	r.set(cdr.Kind, "pbx", `{"format":"freeswitch","zone":"UTC"}`)
	r.upload(m, r.sample("cdr-freeswitch-quote.csv"), cdr.Counts{Charged: 3})
	r.spent(54 + 90 + 30)
}

// leg is a row of Asterisk that ends so many seconds after 10:05.
func leg(who, number, context, channel, dstchannel string, seconds, late int) string {
	end := time.Unix(began+300+int64(late), 0).UTC()
	answer := end.Add(-time.Duration(seconds) * time.Second).Format(time.DateTime)
	return fmt.Sprintf(`%q,"201",%q,%q,"",%q,%q,"Dial","",%q,%[6]q,%q,%d,%[8]d,"ANSWERED","BILLING"`+"\n",
		who, number, context, channel, dstchannel, answer, end.Format(time.DateTime), seconds)
}

func TestACallThroughLocalChannelsIsChargedOnce(t *testing.T) {
	const one, two, phone, trunk = "Local/x@out-00000001", "Local/a@out-00000002", "PJSIP/201-01", "PJSIP/trunk-02"
	caller, onward := leg("ann", "+4930", "out", phone, one+";1", 60, 0), leg("ann", "+49171", "out", one+";2", trunk, 50, 1)
	middle, last := leg("ann", "+4940", "out", one+";2", two+";1", 55, 0), leg("ann", "+49171", "out", two+";2", trunk, 40, 0)
	for name, c := range map[string]struct {
		files []string
		spent int64
	}{
		"the onward half wins":            {[]string{caller + onward}, 50},
		"in either order":                 {[]string{onward + caller}, 50},
		"the caller's half comes later":   {[]string{onward, caller}, 50},
		"the onward half comes later":     {[]string{caller, onward}, 60},
		"the onward half is missing":      {[]string{caller}, 60},
		"the caller's half is missing":    {[]string{onward}, 50},
		"the onward half is filtered out": {[]string{caller + leg("ann", "+49171", "in", one+";2", trunk, 50, 0)}, 60},
		"follow-me from an extension":     {[]string{leg("ann", "200", "out", phone, one+";1", 60, 0) + onward}, 50},
		"another subscriber forwards":     {[]string{caller + leg("bob", "+49171", "out", one+";2", trunk, 50, 0)}, 110},
		"two Local channels":              {[]string{caller + middle + last}, 40},
		"their last half comes first":     {[]string{last, caller + middle}, 40},
		"a transfer behind it": {[]string{
			caller + leg("ann", "+49171", "out", one+";2", trunk, 20, -30) + leg("ann", "+4989", "out", one+";2",
				"PJSIP/trunk-03", 30, 0),
		}, 50},
		"it is optimised away": {[]string{
			leg("ann", "+4930", "out", phone, one+";1", 1, -59) + leg("ann", "+4930", "out", one+";2", trunk, 1, -59) +
				leg("ann", "+4930", "out", phone, trunk, 59, 0),
		}, 60},
		"both ends dial out":     {[]string{leg("ann", "+4930", "out", one+";1", phone, 60, 0) + onward}, 110},
		"its name is used again": {[]string{caller + onward, leg("ann", "+4930", "out", "PJSIP/201-09", one+";1", 7, 600)}, 57},
	} {
		t.Run(name, func(t *testing.T) {
			r := newSwitch(t, `"format":"asterisk","only":["out"]`)
			for _, file := range append(c.files, strings.Join(c.files, "")) { // each at another node, and then all again
				if got, err := r.node().Upload(t.Context(), cdr.Upload{NAS: "pbx", Name: "f", Content: []byte(file)}, ""); err != nil || got.Errors > 0 {
					t.Errorf("%+v, %v", got, err)
				}
			}
			r.spent(c.spent)
		})
	}
}

func TestHalvesChargedBeforeAnUpgradeAreNotChargedAgain(t *testing.T) {
	r := newSwitch(t, `"format":"asterisk"`)
	file := r.sample("cdr-local-channel.csv")
	r.state.Level = pairingLevel - 1
	r.upload(r.node(), file, cdr.Counts{Charged: 2})
	r.state.Level = pairingLevel
	r.upload(r.node(), file, cdr.Counts{Repeated: 2})
}
