package acceptance

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"meridian/edge/activity"
	amounts "meridian/internal/pure/money"
)

const (
	diameterPage  = "docs/network/diameter.md"
	diameterPeers = "/usr/local/lib/meridian-diameter/usr" // where ops/setup.sh unpacks them
	carlsIMSI     = "001010000000001"
)

// mobileSite is a region of three nodes, the first beside the centre, with the peers of the manual.
type mobileSite struct {
	*host               // of the centre
	nodes    []*process // meridian up or join, at 192.0.2.1 to 3
	ims, pgw *host
	smf      *host
}

func fenced(t *testing.T, language string) string { return fencedIn(t, diameterPage, language) }

func fencedIn(t *testing.T, page, language string) string {
	_, rest, _ := strings.Cut(readFile(t, "../../..", page), "```"+language+"\n")
	block, _, _ := strings.Cut(rest, "```")
	return block
}

func newMobileSite(t *testing.T) *mobileSite {
	plug := newLAN(t)
	s := &mobileSite{host: plug(newHost(t), "192.0.2.1"), ims: plug(newHost(t), "192.0.2.5"), pgw: plug(newHost(t), "192.0.2.6")}
	s.smf = plug(newHost(t), "192.0.2.7")
	s.env = "export MERIDIAN_DIR=billing"
	s.nodes = append(s.nodes, s.serveNew("--currency EUR --host 192.0.2.1 --radius 0.0.0.0"))
	for n := 2; n <= 3; n++ {
		h := plug(newHost(t), fmt.Sprint("192.0.2.", n))
		h.write("invitation", s.run("meridian ctl region invite main"))
		s.nodes = append(s.nodes, h.serve("meridian join --dir node < invitation"))
	}
	if out := s.run("ss -ltn"); strings.Contains(out, ":3868") {
		t.Fatalf("Diameter is on without a peer:\n%s", out)
	}
	blocks := shellBlocks(t, diameterPage)
	s.write("mobile.yaml", fenced(t, "yaml"))
	s.write("more.csv", "name,login,password,offering,balance\nBen,+493011002,a-password,mobile,0.04\nCarl,carl,a-password,mobile,10.00\n"+
		"Dora,dora,a-password,mobile,1.00\nEmil,emil,a-password,mobile,0.05\n")
	s.run(blocks[0] + "\nmeridian ctl import subscribers more.csv\nmeridian ctl identifier add --login carl --type imsi --value " +
		carlsIMSI + "\n" + blocks[2])
	for n := range s.nodes { // pgw was the last change
		s.connect(n).Close()
	}
	return s
}

// TestDiameter follows the manual with real clients, and then breaks the region under a session.
func TestDiameter(t *testing.T) {
	t.Parallel()
	s := newMobileSite(t)
	gateway := s.startGateway()
	s.testKamailio()
	if code := gateway.wait(t, patience); code != 0 ||
		gateway.output() != strings.TrimSpace(
			strings.Repeat(strings.Repeat("2001 10:4000000 20:4000000 30:4000000\n", 2)+"2001\n", 2)) {
		t.Fatalf("Erlang's client ended with status %d:\n%s", code, gateway.output())
	}
	s.statementIs("carl", "0.28", "9.72") // twice 4 MB at 0.01, 0.02 and 0.005
	s.isInTheRequestChart()
	s.testOpen5GS()
	s.testEffects()
	s.testFailures()
	s.run("meridian verify --dir billing")
}

func (s *mobileSite) isInTheRequestChart() {
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		DialContext: func(ctx context.Context, network, address string) (conn net.Conn, err error) {
			s.inside(func() error {
				conn, err = new(net.Dialer).DialContext(ctx, network, address)
				return nil
			})
			return conn, err
		}}
	request, _ := http.NewRequestWithContext(s.t.Context(), http.MethodGet, "https://192.0.2.1:8090/v1/traffic", nil)
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(readFile(s.t, s.dir, "billing", "keys", "admin.token")))
	eventually(s.t, patience, func() error {
		response, err := transport.RoundTrip(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		var series activity.Series
		if err := json.NewDecoder(response.Body).Decode(&series); err != nil {
			return err
		}
		if series.Total.Diameter < 6 { // Erlang's requests alone
			return fmt.Errorf("status %d, total %+v", response.StatusCode, series.Total)
		}
		return nil
	})
}

func (s *mobileSite) testdata(name string) string {
	path, err := filepath.Abs("testdata/diameter/" + name)
	if err != nil {
		s.t.Fatal(err)
	}
	return path
}

// startGateway runs Erlang's client against a node, and then against a freeDiameter relay to another node.
func (s *mobileSite) startGateway() *process {
	s.pgw.write("relay.conf", `Identity = "relay.example.net"; Realm = "example.net";
Port = 3870; SecPort = 0; No_SCTP; No_IPv6; ListenOn = "192.0.2.6";
TLS_Cred = "cert.pem", "key.pem"; TLS_CA = "cert.pem"; TLS_DH_Bits = 1024;
ConnectPeer = "main-2.main.meridian" { ConnectTo = "192.0.2.2"; Port = 3868; No_TLS; };
ConnectPeer = "pgw.example.net" { ConnectTo = "192.0.2.6"; Port = 3999; No_TLS; };
`)
	s.pgw.run("openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=relay.example.net")
	s.pgw.start("stdbuf -oL "+diameterPeers+"/bin/freeDiameterd -c relay.conf").prints(s.t, "'STATE_OPEN'", patience)
	// Debian's script erl works only in /usr/lib.
	s.pgw.env = "export ROOTDIR=" + diameterPeers +
		"/lib/erlang EMU=beam PROGNAME=erl; export BINDIR=$(echo $ROOTDIR/erts-*/bin); export ESCRIPT_EMULATOR=$BINDIR/erlexec"
	return s.pgw.start("$BINDIR/escript " + s.testdata("gateway.escript") + " " + carlsIMSI + " 192.0.2.3 3868 192.0.2.6 3870")
}

func (s *mobileSite) testKamailio() {
	s.ims.write("cdp.xml", fenced(s.t, "xml"))
	s.ims.write("kamailio.cfg", strings.ReplaceAll(fenced(s.t, "cfg"), ", 30", ", 4")) // so that a short call has updates
	s.ims.env = "lib=$(echo " + diameterPeers + "/lib/*/kamailio); export LD_LIBRARY_PATH=$lib"
	kamailio := s.ims.start(diameterPeers + "/sbin/kamailio -DD -E -f kamailio.cfg -w . -Y . -L $lib/modules")
	s.t.Cleanup(func() { _ = syscall.Kill(-kamailio.cmd.Process.Pid, syscall.SIGKILL) }) // it may hang during shutdown
	s.ims.start("sipp -nostdin -i 192.0.2.5 -p 5070 -sf " + s.testdata("callee.xml") + " > /dev/null")
	call := func(scenario, caller string, port int) string {
		return fmt.Sprintf("sipp -nostdin -m 1 -timeout 60 -timeout_error -i 192.0.2.5 -p %d -key caller %s -s +442071234567 -sf %s 192.0.2.5:5060",
			port, caller, s.testdata(scenario+".xml"))
	}
	refused := func(caller string) {
		eventually(s.t, patience, func() error { // 503 until Kamailio has connected
			_, err := s.ims.try(call("is-refused", caller, 5081))
			return err
		})
	}
	refused("+493019999")
	if out := s.run("meridian ctl edge logins --refused"); !strings.Contains(out, "sip:+493019999@example.net") {
		s.t.Errorf("the login log lacks the unknown caller:\n%s", out)
	}

	anna := s.ims.start(call("hangs-up", "+493011001", 5082))
	s.ims.run(call("is-cut", "+493011002", 5083))
	refused("+493011002")
	if code := anna.wait(s.t, patience); code != 0 {
		s.t.Fatalf("sipp ended with status %d", code)
	}
	s.chargedBySeconds("anna", 6)
	s.chargedBySeconds("+493011002", 4)
	s.run(shellBlocks(s.t, diameterPage)[1])
}

// chargedBySeconds waits until a statement has a cent, paid or owed, for each second that Kamailio has reported.
func (s *mobileSite) chargedBySeconds(login string, atLeast int64) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		var got struct {
			Charges, Overrun string
			Lines            []struct{ Seconds int64 }
		}
		if err := s.decode("meridian ctl account statement --login "+login, &got); err != nil {
			return err
		}
		var seconds int64
		for _, line := range got.Lines {
			seconds += line.Seconds
		}
		paid, _ := amounts.Parse(got.Charges) // 0 fails below
		owed, _ := amounts.Parse(got.Overrun)
		if seconds < atLeast || paid+owed != amounts.Amount(seconds)*amounts.Micro/100 {
			return fmt.Errorf("the statement of %s is %+v, want %d seconds or more at 0.01", login, got, atLeast)
		}
		return nil
	})
}

func TestDiameterBench(t *testing.T) {
	t.Parallel()
	out := newHost(t).run("meridian bench diameter --json --run-seconds 1")
	for _, name := range []string{"diameter/requests_per_s", "diameter/vs_radius"} {
		if !strings.Contains(out, `"name":"`+name+`"`) || strings.Contains(out, `"value":0,`) {
			t.Errorf("no figure %s in\n%s", name, out)
		}
	}
}
