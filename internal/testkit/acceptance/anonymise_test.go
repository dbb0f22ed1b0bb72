package acceptance

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

const callsPlan = `
id: calls
name: Calls
currency: EUR
service: voice
usage:
  - name: calls
    unit: seconds
    destinations: [{zone: national, prefixes: ["+49"]}]
    rates: [{zone: national, price: 0.60 per minute, next: 1s}]
profile: {session_limit: 2, interim: 60s}
reservation: {quota: 60s, ttl: 180s}
overrun: owed
`

// TestAnonymisedSandboxHasNoCalledNumberOrPassword has calls in the archive and in the database.
func TestAnonymisedSandboxHasNoCalledNumberOrPassword(t *testing.T) {
	t.Parallel()
	const archived, recent = "4930555017733", "4930555019911"
	h := newHost(t)
	h.serveNew()
	h.env = "export MERIDIAN_DIR=billing"
	h.write("plan.yaml", callsPlan)
	h.write("people.csv", "name,login,password,offering,balance\nAnna,anna,anna-password,calls,50.00\n")
	h.run(`meridian ctl catalog publish plan.yaml; meridian ctl import subscribers people.csv
		echo my-radius-secret | meridian ctl nas create --id nas1 --address 127.0.0.1 --vendor generic`)
	const send = `echo 'User-Name=anna, Acct-Session-Id=%s, Called-Station-Id="+%s", %s' |
		radclient -r 2 -t 1 %s my-radius-secret`
	call := func(id, number string) {
		h.printsSoon(fmt.Sprintf(send, id, number, "User-Password=anna-password", "127.0.0.1:1812 auth"),
			"Access-Accept")
		h.printsSoon(fmt.Sprintf(send, id, number, "Acct-Status-Type=Stop, Acct-Session-Time=10", "127.0.0.1:1813 acct"),
			"Accounting-Response")
	}
	call("a", archived)
	call("b", archived) // an epoch's last entry is never archived
	h.statementIs("anna", "0.20", "49.80")
	const statement = "meridian ctl account statement --login anna --json"
	h.printsSoon("meridian archive run --before $(date -u +%FT%TZ) && "+statement, "archived_entries")
	call("c", recent)
	h.statementIs("anna", "0.30", "49.70")
	production := h.client("billing", "8080")
	var services struct{ Items []struct{ ID string } }
	production.Get("/v1/subscriptions", &services)
	sessions := "/v1/subscriptions/" + services.Items[0].ID + "/sessions"
	h.printsSoon("meridian ctl api GET "+sessions, recent)
	h.run("meridian backup --dir billing --to billing.backup; " + restoreBeside +
		"rehearsal --anonymise --passphrase-file billing/keys/backup.passphrase")

	h.serve("meridian up --dir rehearsal")
	h.env = "export MERIDIAN_DIR=rehearsal"
	h.printsSoon("meridian verify --dir rehearsal", "archive files are whole")
	h.run("meridian archive restore --from 2020-01-01 --to 2200-01-01; meridian verify --dir rehearsal")
	h.statementIs("anna", "0.30", "49.70")
	shown := h.client("rehearsal", "8081").Do(http.MethodGet, sessions, "", nil).Body
	if strings.Count(shown, `4930555`) != 3 {
		t.Errorf("the calls have not kept their prefix: %s", shown)
	}
	h.run(`psql "$(cat rehearsal/keys/store.url)" -c CHECKPOINT`)
	if left, _ := h.try("grep -rlaE '" + archived + "|" + recent + "' rehearsal"); left != "" {
		t.Errorf("these files hold a called number:\n%s", left)
	}
	h.printsSoon(fmt.Sprintf(send, "d", recent, "User-Password=sandbox", "127.0.0.2:1812 auth"), "Access-Accept")
}
