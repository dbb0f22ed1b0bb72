package acceptance

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"
)

const leasedOffering = `
id: leased
name: Leased
currency: EUR
service: internet
usage: [{name: data, unit: bytes, rates: [{price: 1.00 per MB}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 1MB, ttl: 180s}
overrun: owed
`

// plugInto connects a new host with some addresses to a router.
func plugInto(router *host, port, gateway string, addresses ...string) *host {
	h := newHost(router.t)
	router.run(fmt.Sprintf("ip link add %s type veth peer name eth0 netns %s; "+
		"ip addr add %s/24 dev %[1]s; ip link set %[1]s up", port, h.pid, gateway))
	for _, address := range addresses {
		h.run("ip addr add " + address + "/24 dev eth0")
	}
	h.run("ip link set eth0 up; ip route add default via " + gateway)
	return h
}

// serveText answers every request with a text, which the path /large repeats to some megabytes.
func (h *host) serveText(address, text string) {
	server := &http.Server{ReadHeaderTimeout: patience,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if _, _ = io.WriteString(w, text); r.URL.Path == "/large" {
				_, _ = io.WriteString(w, strings.Repeat(text, 400_000))
			}
		})}
	h.t.Cleanup(func() { _ = server.Close() })
	h.inside(func() error {
		listener, err := net.Listen("tcp", address)
		if err == nil {
			go func() { _ = server.Serve(listener) }()
		}
		return err
	})
}

// The router runs the manual's rules and loop, and exports the flows of the traffic that it forwards.
func TestDeepNftablesCutsOffALineWithoutRADIUS(t *testing.T) {
	t.Parallel()
	const manual, token = "docs/network/address-lists.md", "a-token-of-twenty-characters"
	s := openSandbox(newHost(t), "--sandbox --zone Europe/Berlin --start '2031-03-10 12:00'")
	homes := plugInto(s.host, "homes", "100.64.0.1", "100.64.0.7", "100.64.0.8", "100.64.0.9")
	world := plugInto(s.host, "world", "192.0.2.1", "192.0.2.10", "192.0.2.99")
	world.serveText("192.0.2.10:80", "portal")
	world.serveText("192.0.2.99:80", "internet")
	world.serveText("192.0.2.99:81", "internet")
	sees := func(line, port, want string) {
		t.Helper()
		eventually(t, patience, func() error {
			if got, _ := homes.try("curl -s --noproxy '*' -m 1 --interface 100.64.0." + line + " 192.0.2.99:" + port); got != want {
				return fmt.Errorf("line %s gets %q from port %s, not %q", line, got, port, want)
			}
			return nil
		})
	}
	s.write("plan.yaml", leasedOffering)
	s.run(`meridian ctl catalog publish plan.yaml && meridian ctl nas create --id border --address 127.0.0.1 --no-radius &&
		meridian ctl nas flows set --nas border --charge`)
	const curl = `curl -s --noproxy '*' `
	const staff = curl + `-f -H "Authorization: Bearer $(cat billing/keys/admin.token)" ` +
		`-H "Idempotency-Key: k$RANDOM$RANDOM" 127.0.0.1:8080/v1/`
	s.run(staff + `nas/border/address-list --json '{"token":"` + token +
		`","networks":["100.64.0.0/24"],"redirect":true,"block_unknown":true}'`)
	_, rules, _ := strings.Cut(readFile(t, "../../..", manual), "```nft\n")
	rules, _, _ = strings.Cut(rules, "```")
	s.write("rules.nft", rules)
	s.write("loop.sh", shellBlocks(t, manual)[0])
	s.write("token", "Authorization: Bearer "+token)
	s.run("echo 1 > /proc/sys/net/ipv4/ip_forward; nft -f rules.nft")
	const list = "http://127.0.0.1:8090/v1/address-lists/border"
	s.start("env no_proxy='*' URLS='http://127.0.0.1:9/down " + list + "' sh loop.sh")
	s.printsSoon(curl+"-H @token "+list, "no service has a fixed address")
	s.printsSoon(curl+list, "unauthorized")
	sees("9", "81", "internet") // an empty list stops nobody

	s.subscribe("ann", "leased", "1.00")
	s.subscribe("bob", "leased", "1.00")
	s.run("meridian ctl address --login ann --address 100.64.0.7 && meridian ctl address --login bob --address 100.64.0.8")
	sees("9", "81", "")
	sees("7", "81", "internet")
	s.start("softflowd -d -i homes -n 127.0.0.1:2055 -v 10 -A milli -c none -p pid -t maxlife=1 -t expint=1")
	eventually(t, patience, func() error {
		if _, err := homes.try(curl + "-m 2 --limit-rate 2M --interface 100.64.0.7 192.0.2.99:81/large"); err == nil {
			return errors.New("the download goes on without money")
		}
		_, err := s.try("nft list set inet meridian redirected4 | grep 100.64.0.7")
		return err
	})
	sees("7", "80", "portal")
	sees("7", "81", "")
	sees("8", "81", "internet")

	paid := time.Now()
	s.run(staff + `deposits --json '{"account":"ann","amount":"1000.00","method":"cash"}'`)
	sees("7", "81", "internet")
	t.Logf("online %s after the payment", time.Since(paid))
	s.printsSoon(curl+`-H @token -H "If-None-Match: $(cat tag.new)" -w '%{http_code}' `+list+"?format=nftables", "304")
	s.printsSoon(staff+"nas/border/health", "list_fetched")
	s.advance("--by 3hours")
	s.run("meridian verify --dir billing")
	s.up.stop(t, patience)
	sees("9", "81", "")
	sees("7", "81", "internet")
}
