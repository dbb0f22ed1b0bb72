package extract

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"meridian/internal/format/charset"
	"meridian/internal/takeover/oldreply"
	"meridian/internal/takeover/pack"
)

// MaxExport is the size of the largest MikroTik export, in bytes.
const MaxExport = 256 << 20

func readExport(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }() // it was only read
	data, err := io.ReadAll(io.LimitReader(charset.Charset{}.Reader(file), MaxExport+1))
	if len(data) > MaxExport {
		return "", fmt.Errorf("%s is larger than %d MiB: export only /ppp", name, MaxExport>>20)
	}
	return string(data), err
}

// mikroTik reads the export of /ppp. A secret's name is the id of its customer, account and subscription.
type mikroTik struct {
	*extraction
	plans     map[string]pack.Plan
	replies   map[string][]oldreply.Pair // by profile
	passwords int
}

func readMikroTik(x *extraction) {
	x.begin(pack.Branch{NoMoney: true})
	script, err := readExport(x.Source)
	x.fail(err)
	m := &mikroTik{extraction: x, plans: map[string]pack.Plan{}, replies: map[string][]oldreply.Pair{}}
	m.each(script, "ppp profile", m.profile)
	m.each(script, "ppp secret", m.secret)
	for _, id := range sortedKeys(m.plans) {
		write(x, m.plans[id])
	}
	if len(x.order) == 0 {
		x.fail(fmt.Errorf("%s has no readable /ppp secret entries: make it with /ppp export show-sensitive file=branch", x.Source))
	} else if m.passwords == 0 {
		x.fail(errors.New("the export has no passwords: on RouterOS 7, export with show-sensitive"))
	}
	x.note("The export has no NAS. Turn on the router's RADIUS client, and register it.")
}

func (c command) origin() pack.Origin { return pack.Origin{Source: fmt.Sprint("line:", c.line)} }

func (m *mikroTik) each(script, path string, visit func(command)) {
	for c := range commands(script) {
		switch {
		case c.path != path:
		case c.err != nil:
			m.leaveOut(c.origin(), "", 0, "%v", c.err)
		case c.verb == "add" || c.verb == "set" && path == "ppp profile":
			visit(c)
		default:
			m.leaveOut(c.origin(), "", 0, "the line is not an add command")
		}
	}
}

func (m *mikroTik) text(c command, key string) string { return m.decode(c.values[key], c.origin) }

func (m *mikroTik) dropped(c command, account string, keys ...string) {
	for _, key := range keys {
		if value := c.values[key]; value != "" && value != "0" {
			m.changed(c.origin(), account, "%s=%.80q is not carried over", key, value)
		}
	}
}

func (m *mikroTik) profile(c command) {
	builtIn := map[string]string{"*0": "default", "0": "default", "[": "default", "*FFFFFFFE": "default-encryption"}
	name := cmp.Or(m.text(c, "name"), builtIn[c.target], c.target)
	down, up, ok := rateLimit(cmp.Or(c.values["rate-limit"], "0"))
	if name == "" {
		m.leaveOut(c.origin(), "", 0, "the profile has no name")
		return
	}
	p := pack.Plan{Origin: c.origin(), ID: name, Name: name, DownKbps: down, UpKbps: up}
	if !ok {
		p.DownKbps, p.UpKbps, p.SpeedUnknown = 0, 0, true
		m.changed(p.Origin, "", "the rate-limit cannot be read, so the speed is unknown")
	}
	send := func(attribute, value string) {
		m.replies[name] = append(m.replies[name], oldreply.Pair{Name: attribute, Value: value})
	}
	if ok && down+up > 0 {
		send("Mikrotik-Rate-Limit", c.values["rate-limit"])
	}
	if pool := m.text(c, "remote-address"); pool != "" && !isAddressOrNetwork(pool) {
		send("Framed-Pool", pool)
	} else {
		m.dropped(c, "", "remote-address")
	}
	// A queue, a firewall rule or a script may limit or isolate the profile's subscribers.
	for _, key := range []string{"parent-queue", "queue-type", "address-list", "interface-list", "incoming-filter", "outgoing-filter", "on-up"} {
		switch value := c.values[key]; {
		case value == "" || value == "none":
		case down+up == 0:
			p.SpeedUnknown = true
			m.changed(p.Origin, "", "the profile has no rate-limit, and its speed or isolation may be in %s, so the speed is unknown", key)
		case key == "address-list":
			for list := range strings.SplitSeq(value, ",") {
				send("Mikrotik-Address-List", list)
			}
		default:
			m.changed(p.Origin, "", "the profile's %s is not carried over", key)
		}
	}
	if p.Sessions = pack.NoSessionLimit; c.values["only-one"] == "yes" {
		p.Sessions = 1
	}
	m.plans[name] = p
	m.dropped(c, "", "session-timeout")
}

func (m *mikroTik) secret(c command) {
	name, at := m.text(c, "name"), c.origin()
	if name == "" || m.accounts[name] != nil {
		m.leaveOut(at, name, 0, "the secret has no name, or the name of an earlier one")
		return
	}
	if !utf8.ValidString(c.values["name"]) {
		m.changed(at, name, loginConverted)
	}
	s := pack.Subscription{Origin: at, ID: name, Account: name, Login: name, Password: c.values["password"], Plan: cmp.Or(m.text(c, "profile"), "default"),
		Status: "active", Address: c.values["remote-address"], MAC: c.values["caller-id"]}
	if c.values["disabled"] == "yes" {
		s.Status = "blocked"
	}
	if s.Password != "" {
		m.passwords++
	}
	if _, known := m.plans[s.Plan]; !known {
		missing := s.Plan != "default" && s.Plan != "default-encryption"
		if m.plans[s.Plan] = (pack.Plan{ID: s.Plan, Name: s.Plan, SpeedUnknown: missing, Sessions: pack.NoSessionLimit}); missing {
			m.changed(at, "", "profile %q has no speed: export /ppp profile too", s.Plan)
		}
	}
	person, note, _ := strings.Cut(withoutCards(m.text(c, "comment")), "\n")
	write(m.extraction, pack.Customer{Origin: at, ID: name, Name: cmp.Or(strings.TrimSpace(person), name), Note: note})
	m.addAccount(pack.Account{Origin: at, ID: name, Customer: name})
	plan := m.plans[s.Plan]
	s.Sessions, s.Reply = plan.Sessions, oldreply.Format(m.replies[s.Plan])
	answer := pack.Access{DownKbps: plan.DownKbps, UpKbps: plan.UpKbps, SpeedUnknown: plan.SpeedUnknown}
	if s.Status != "active" {
		answer.Reason = "the secret is disabled"
	}
	m.subscription(s, answer)
	m.dropped(c, name, "routes", "ipv6-routes", "remote-ipv6-prefix", "limit-bytes-in", "limit-bytes-out")
}
