//meridian:norace

package oldserver

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/internal/format/charset"
)

const radiusLog = `Tue Dec  1 10:00:00 2026 : Info: Ready to process requests
Tue Dec  1 10:00:01 2026 : Auth: (0) Login OK: [ann] (from client bras port 1 cli 02-00-00-00-00-01)
Tue Dec  1 11:00:00 2026 : Auth: (1) Login OK: [ann/se]cret] (from client bras port 1 cli 02-00-00-00-00-02 via TLS tunnel)
Tue Dec  1 11:00:01 2026 : Auth: (2) Login incorrect (pap: Cleartext password does not match "known good" password): [ann/secret2] (from client bras port 1)
Tue Dec  1 11:00:02 2026 : Auth: (3) Invalid user: [bob/secret] (from client bras port 0)
Tue Dec  1 11:00:03 2026 : Auth: Login incorrect: [cy@net/<CHAP-Password>] (from client bras port 0)
Tue Dec  1 11:00:04 2026 : Auth: (5) Multiple logins (max 1) : [dee] (from client bras port 0)
`

const postAuth = `id,username,pass,reply,authdate
1,ann,secret,Access-Accept,2026-12-01 10:00:00.123456
2,bob,secret,Access-Reject,2026-12-01 11:00:00+00
3,cy,secret,Access-Challenge,2026-12-01 11:00:00
`

func TestReadLog(t *testing.T) {
	for text, want := range map[string]string{
		radiusLog:                   "ann accept 08:00:00 02:00:00:00:00:02;bob reject 08:00:02 ;cy@net reject 08:00:03 ;",
		postAuth:                    "ann accept 07:00:00 ;bob reject 11:00:00 ;",
		"nothing":                   "it has no logins",
		"username,reply\nann,yes\n": "authdate",
	} {
		answers, err := ReadLog(t.Context(), "log.csv", strings.NewReader(text), charset.Charset{}, time.FixedZone("", 3*3600))
		got := ""
		for _, a := range answers {
			got += fmt.Sprint(a.Login, " ", a.Answer, " ", a.At.UTC().Format(time.TimeOnly), " ", a.MAC, ";")
		}
		if got != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("got %s (%v), want %s", got, err, want)
		}
	}
}

func FuzzReadLog(f *testing.F) {
	f.Add(radiusLog)
	f.Add(postAuth)
	f.Fuzz(func(t *testing.T, text string) {
		answers, _ := ReadLog(t.Context(), "log", strings.NewReader(text), charset.Charset{}, time.UTC)
		for _, a := range answers {
			if a.Login == "" || len(a.Login) > maxLogin {
				t.Errorf("the API would refuse %+v", a)
			}
		}
	})
}
