//go:build upgrade

package acceptance

import (
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"meridian/central/database/embedded"
	"meridian/central/office/testkit"
	"meridian/replication/identity"
)

var recordAs = flag.String("record-as", "", "`number` of the release that -from names, for TestRecordFixture")

var fixturePlans = map[string]string{
	"metered": `one_time: [{name: set-up, price: "20.00"}]
usage: [{name: usage, unit: bytes, rates: [{price: 0.10 per MB}]}]
reservation: {quota: 10MB, ttl: 180s}`,
	"flat": `recurring: [{name: fee, price: "20.00", every: 30 days}]`,
}

// TestRecordFixture lets a release write the fixture that TestFixturesOfReleases opens.
func TestRecordFixture(t *testing.T) {
	if *recordAs == "" {
		t.Fatal("-record-as names no release: run ops/record-release.sh")
	}
	f := newFixture(t, *recordAs)
	if _, err := os.Stat(f.file()); err == nil {
		t.Fatalf("%s exists, and a fixture is never recorded again", f.file())
	}
	f.useEarlierBuild()
	system := f.install()
	f.subscribe("anna", "metered", "25.00")
	f.subscribe("ben", "flat", "20.00")
	f.session("anna", f.node(), "s1")
	f.Payment = f.payOnce()
	f.awaitBalance("anna", "11.00")
	f.awaitBalance("ben", "0.00")
	paths := []string{
		"/v1/accounts/anna", "/v1/accounts/anna/statement", "/v1/subscriptions/anna",
		"/v1/accounts/ben", "/v1/accounts/ben/statement", "/v1/subscriptions/ben", "/v1/nas",
	}

	delivered, nodeConfig := "8.00", "north-1.yaml"
	f.session("anna", f.node(), "s2")
	if f.release != firstRelease {
		paths = append(paths, f.useOffice()...)
		f.archiveAndBackUp(paths)
		delivered, nodeConfig = "20.00", "node.yaml"
	}
	system.stop(t, patience)

	f.chargeOffline(nodeConfig)
	f.withDatabase(func(tools embedded.Tools, url string) error {
		return tools.Dump(t.Context(), url, filepath.Join(f.dir, fixtureDump), func(fix func() error) error { return fix() })
	})
	f.run("mkdir -p fixture/billing; tar -C billing -cS --exclude ./store --exclude ./logs . | tar -C fixture/billing -x")

	system = f.open("billing")
	f.awaitBalance("anna", delivered)
	f.Delivered = f.responses(paths)
	system.stop(t, patience)
	f.pack()
}

// install creates the directory billing, with the plans and a NAS, and leaves it running.
func (f *fixture) install() (system *process) {
	nas := "create --id nas1 --address 127.0.0.1 --vendor generic"
	if f.release == firstRelease {
		f.env += "; unset MERIDIAN_DIR"                                             // it refuses unknown variables
		ca, err := identity.NewCA("meridian demo", time.Now(), 30*365*24*time.Hour) // the demo's own lasts ten years
		testkit.Must(f.t, err)
		testkit.Must(f.t, ca.Save(filepath.Join(f.dir, "billing", "keys", "ca")))
		system, nas = f.open("billing", "--nodes 1 --subscribers 20"), "change --nas console --new-secret"
	} else {
		f.run(`meridian up --dir billing --currency EUR --zone UTC --no-start
			sed -i '/^archive:/,/^[a-z]/ s/^  dir:.*/  dir: archive/' billing/centre.yaml`)
		system = f.open("billing")
	}
	const ctl = "meridian ctl --token-file billing/keys/admin.token "
	for id, prices := range fixturePlans {
		f.write("plan.yaml", fmt.Sprintf("id: %[1]s\nname: %[1]s\ncurrency: EUR\nservice: internet\noverrun: owed\n"+
			"profile: {session_limit: 1, interim: 60s}\n%s\n", id, prices))
		f.run(ctl + "catalog publish plan.yaml")
	}
	f.run("echo my-radius-secret | " + ctl + "nas " + nas)
	return system
}

// subscribe adds a prepaid customer whose ids are the login.
func (f *fixture) subscribe(login, offering, deposit string) {
	home := "main"
	if f.release == firstRelease {
		home = "north"
	}
	f.api.Post("/v1/customers", map[string]string{"id": login, "kind": "individual", "name": login}, nil)
	f.api.Post("/v1/accounts", map[string]string{"id": login, "customer": login, "currency": "EUR"}, nil)
	f.api.Post("/v1/deposits", transfer(login, deposit), nil)
	f.api.Post("/v1/subscriptions", map[string]string{
		"id": login, "account": login, "home": home, "login": login, "password": login + "-password", "offering": offering,
	}, nil)
}

// useOffice stores personal data, an invoice, a credit note, tickets, vouchers and an unmatched transfer. It returns the
// paths that show them.
func (f *fixture) useOffice() []string {
	f.api.Post("/v1/customers", `{"id":"omar","kind":"individual","name":"Omar","emails":["omar@example.org"]}`, nil)
	invoice := f.bill("22.00").ID
	f.api.Post("/v1/invoices/"+invoice+"/credit-notes", `{"amount":"2.00","reason":"An outage"}`, nil)

	var ticket struct{ ID string }
	f.api.Post("/v1/tickets/disputes", map[string]any{"invoice": invoice, "line": 1, "text": "Too much."}, nil)
	f.api.Post("/v1/tickets", map[string]string{
		"customer": "anna", "channel": "agent", "category": "connection", "subject": "Slow", "text": "Очень медленно.",
	}, &ticket)
	f.Ticket = ticket.ID
	f.api.Post("/v1/tickets/"+f.Ticket+"/messages", `{"internal":true,"text":"The signal is weak."}`, nil)

	var issued struct {
		Vouchers []struct{ Serial, Code string }
	}
	f.api.Post("/v1/voucher-batches", `{"name":"Ten","amount":"10.00","size":3,"expires":"2099-12-31"}`, nil)
	f.api.Post("/v1/voucher-batches/1/issue", "{}", &issued)
	for _, voucher := range issued.Vouchers {
		f.Vouchers = append(f.Vouchers, voucher.Code)
	}
	f.api.Post("/v1/vouchers/redeem", f.redemption(0), nil)

	f.write("bank.csv", "date,amount,currency,name,account,text\n"+
		time.Now().UTC().Format(time.DateOnly)+",5.00,EUR,A Stranger,XX00TEST0000000001,thank you\n")
	f.run("meridian ctl bank import bank.csv")
	f.awaitBalance("anna", "22.00") // 25.00 + 7.00 - 22.00 + 2.00 + 10.00
	return []string{
		"/v1/customers/anna", "/v1/customers/omar/personal", "/v1/offerings/metered", "/v1/offerings/flat",
		"/v1/invoices", "/v1/invoices/" + invoice, "/v1/payments", "/v1/tickets/" + f.Ticket,
		"/v1/bank/imports", "/v1/bank/unidentified",
		"/v1/voucher-batches/1", "/v1/voucher-batches/1/vouchers", "/v1/vouchers/" + issued.Vouchers[0].Serial,
	}
}

func (f *fixture) archiveAndBackUp(paths []string) {
	f.printsSoon("meridian archive run --before $(date -u +%FT%TZ); meridian ctl account statement --login anna --json",
		"archived_entries")
	f.AtBackup = f.responses(paths)
	f.run("mkdir fixture; cd fixture; echo 'correct horse' > passphrase\n" +
		"meridian backup --dir ../billing --to " + fixtureBackup + withPassphrase)
}

// chargeOffline runs the node without its centre. One session ends up in a snapshot, and one only in the Raft log.
func (f *fixture) chargeOffline(config string) {
	node := f.start("env MERIDIAN_EDGE_SNAPSHOT_ENTRIES=16 meridian edge --config billing/" + config)
	f.session("anna", f.node(), "s3")
	f.printsSoon("find billing/data -path '*/snapshots/*' -type f ! -path '*.tmp*'", "snapshots")
	f.session("anna", f.node(), "s4")
	node.stop(f.t, patience)
}

func (f *fixture) responses(paths []string) map[string]string {
	f.t.Helper()
	read := map[string]string{}
	for _, path := range paths {
		got := f.api.Do(http.MethodGet, path, "", nil)
		if got.Status != http.StatusOK {
			f.t.Fatalf("GET %s: %+v", path, got)
		}
		read[path] = got.Body
	}
	return read
}

// pack writes the fixture's file.
func (f *fixture) pack() {
	text, err := json.MarshalIndent(f.reported, "", "  ")
	testkit.Must(f.t, err)
	f.write("fixture/"+fixtureReport, string(text))
	f.run(fmt.Sprintf(`mv %[1]s fixture; mkdir -p "$(dirname '%[2]s')"; cd fixture
		tar --create --sparse --owner 0 --group 0 --numeric-owner * | gzip -9 > '%[2]s'`, fixtureDump, f.file()))
}
