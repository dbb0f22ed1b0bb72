package acceptance

import (
	"net"
	"strings"
	"testing"
	"time"

	"meridian/central/office/network/nocaccess"
	"meridian/central/office/testkit"
	"meridian/internal/web/webtest"
)

// A NOC sets up replies in the console and with ctl. A subscriber who has not paid lands in the garden, pays, is
// disconnected, and gets normal service.
func TestBrowserRepliesAndWalledGarden(t *testing.T) {
	t.Parallel()
	d := &careDesk{host: newHost(t)}
	d.serveNew()
	d.env = "export MERIDIAN_DIR=billing"
	d.write("plans.yaml", carePlans)
	d.run("meridian ctl catalog publish plans.yaml; echo my-radius-secret | meridian ctl nas create --id bng-1 " +
		"--address 127.0.0.1 --vendor huawei --coa 127.0.0.1:3799")
	d.inside(func() (err error) {
		d.coa, err = (&net.ListenConfig{}).ListenPacket(t.Context(), "udp", "127.0.0.1:3799")
		return err
	})
	t.Cleanup(func() { _ = d.coa.Close() })
	base := d.expose("8080")
	d.api, d.b = testkit.NewClient(t, base, readFile(t, d.dir, "billing", "keys", "admin.token")), webtest.New(t, base)
	var access struct{ Credential, Login string }
	d.api.Post(nocaccess.Path, nocaccess.CredentialRequest{Region: "main"}, &access)
	d.api.Sell(testkit.Sale{
		Name: "Anna", Login: "anna", Password: "first", Region: "main", Offering: "home", Deposit: "4.00", PayFirst: true,
	})
	has := func(out string, texts ...string) {
		t.Helper()
		for _, text := range texts {
			if !strings.Contains(out, text) {
				t.Fatalf("%q is missing in: %s", text, out)
			}
		}
	}
	const login = "echo 'User-Name=anna, User-Password=first, NAS-Port=1, Framed-Protocol=PPP, Chargeable-User-Identity=0x00' | " +
		"radclient -x -r 10 -t 2 127.0.0.1:1812 auth my-radius-secret | sed -n '/^Received/,$p'"
	d.printsSoon("meridian ctl test-login bng-1 anna", "unpaid")

	b := d.b
	d.signIn("noc")
	b.Open("/console/replies/dictionaries")
	b.Eval(`(() => { const files = new DataTransfer();
		files.items.add(new File(["VENDOR Acme 32473\nATTRIBUTE Acme-Tier 1 integer Acme"], "dictionary.acme"));
		document.querySelector("[type=file]").files = files.files; return "" })()`)
	b.Click("Upload")
	b.See("dictionary.acme", "Acme-Tier")
	d.run("meridian ctl reply dictionary upload /usr/share/freeradius/dictionary.ericsson.ab")
	d.run("meridian ctl reply profile show huawei > own.json && meridian ctl reply profile set own own.json")
	d.run("meridian ctl reply attributes set --nas bng-1 --profile own 'Context-Name = isp'")
	d.run("meridian ctl reply attributes set --login anna 'Framed-Route += 192.0.2.0/29'")
	b.Open("/console/replies/profiles/edit?name=own")
	b.Check("replies-profile")
	b.Fill("Access-Accept", b.Value("Access-Accept")+"\nIdle-Timeout = 900")
	b.Click("Save")
	b.Click("Extra attributes")
	b.Click("Set attributes")
	b.Tick("Plan", true)
	b.Fill("Login or id", "home")
	b.Click("Continue")
	b.Fill("Extra attributes", "Huawei-Output-Peak-Rate = {down 150%}")
	b.Click("Save")
	b.Check("replies-attributes")
	b.Click("Walled garden")
	b.Click("Set up")
	b.Fill("Filter on the NAS", "pay")
	b.Click("Save")

	d.printsSoon("meridian ctl edge test-login bng-1 anna", "garden")
	accept := d.run(login)
	has(accept, `Filter-Id = "pay"`, "Huawei-Output-Peak-Rate = 1000000\n", "Session-Timeout = 3600", "Class = ")
	class, _, _ := strings.Cut(accept[strings.Index(accept, "Class = "):], "\n")
	d.accounting("Acct-Status-Type=Start, Acct-Session-Id=walled-1, " + class)
	has(d.run("meridian ctl edge sessions anna"), `"garden"`)

	b.Open(d.expose("8090") + "/console/radius")
	b.Fill("Login", access.Login)
	b.Fill("Regional credential", access.Credential)
	b.Click("Sign in")
	b.See("Context-Name = isp", "Idle-Timeout = 900", "dictionary.ericsson.ab", "The fee is not paid")
	b.NotSee("my-radius-secret")
	b.Check("noc-radius")
	online := time.Now().UTC().Format(time.RFC3339)
	b.Click("Test a login")
	b.Fill("Login", "anna")
	b.Fill("NAS-Port-Id", "1")
	b.Click("Run the test")
	b.See("In the walled garden", "The fee is not paid", "Filter-Id = pay")
	b.Check("noc-test-login")

	d.run("meridian ctl deposit --login anna --amount 26.00")
	d.awaitDisconnect("walled-1")
	d.accounting("Acct-Status-Type=Stop, Acct-Session-Id=walled-1, Acct-Output-Octets=900000, " + class)
	accept = d.run(login)
	has(accept, "Service-Type = Framed-User", "Framed-Protocol = PPP", "Chargeable-User-Identity = 0x", "Idle-Timeout = 900",
		`Context-Name = "isp"`, `Framed-Route = "192.0.2.0/29"`, "Huawei-Output-Peak-Rate = 150000000")
	if uncharged := d.run("meridian ctl edge uncharged"); strings.Contains(accept, "Filter-Id") || strings.Contains(uncharged, "walled-1") {
		t.Errorf("after paying: %s\nuncharged usage: %s", accept, uncharged)
	}
	d.printsSoon("meridian ctl ip-lookup 198.51.100.7 --at "+online, "walled-1")
	d.run("meridian verify --dir billing")
}
