package addrlist

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode"
)

// Format writes a list for one kind of router.
type Format struct {
	Name, ContentType string
	write             func(List) []byte
}

// Formats lists them, the default first.
func Formats() []Format {
	return []Format{
		{"json", "application/json", asJSON},
		{"nftables", "text/plain; charset=utf-8", asNftables},
		{"routeros", "text/plain; charset=utf-8", asRouterOS},
		{"libreqos", "text/csv; charset=utf-8", asLibreQoS},
	}
}

// Render returns a list's text, and a tag that is the same for the same text on every node.
func (f Format) Render(list List) (body []byte, tag string) {
	body = f.write(list)
	tag = tagOf(body)
	if f.Name == "routeros" { // the last line runs only if the whole import has worked
		body = fmt.Appendf(body, ":global meridianTag %q\n", tag)
	}
	return body, tag
}

func tagOf(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:16])
}

func asJSON(list List) []byte {
	body, _ := json.Marshal(list) // texts and numbers always encode
	return body
}

// asNftables replaces four sets in one transaction. They have only the stopped lines, so empty sets stop nobody.
func asNftables(list List) []byte {
	out := []byte("add table inet meridian\n")
	for _, state := range []State{Blocked, Redirected} {
		for _, version := range []int{4, 6} {
			set := fmt.Sprintf("inet meridian %s%d", state, version)
			out = fmt.Appendf(out, "add set %s { type ipv%d_addr; flags interval; }\nflush set %[1]s\n", set, version)
			if found := list.addresses(state, version == 4); len(found) > 0 {
				out = fmt.Appendf(out, "add element %s {\n\t%s\n}\n", set, join(found, ",\n\t"))
			}
		}
	}
	return out
}

// Rates of LibreQoS in bits per second. It can neither block a line nor leave a rate out.
const (
	slowestRate   = 200_000
	unlimitedRate = 10_000_000_000
	assuredRate   = 1_000_000
)

func asLibreQoS(list List) []byte {
	out := bytes.NewBufferString("Circuit ID,Circuit Name,Device ID,Device Name,Parent Node,MAC,IPv4,IPv6," +
		"Download Min Mbps,Upload Min Mbps,Download Max Mbps,Upload Max Mbps,Comment\n")
	w := csv.NewWriter(out)
	listed := map[netip.Prefix]bool{} // LibreQoS refuses a file with a repeated address
	for _, l := range list.Lines {
		addresses := slices.DeleteFunc(slices.Clone(l.Addresses), func(p netip.Prefix) bool {
			repeated := listed[p]
			listed[p] = true
			return repeated
		})
		down, up := max(cmp.Or(l.Down, unlimitedRate), slowestRate), max(cmp.Or(l.Up, unlimitedRate), slowestRate)
		if l.State != Active {
			down, up = slowestRate, slowestRate
		}
		id, name := csvText(l.Subscription), csvText(l.Login)
		_ = w.Write([]string{ // a buffer takes everything
			id, name, id, name, "", "", join(ofVersion(addresses, true), ","), join(ofVersion(addresses, false), ","),
			mbps(min(down/2, assuredRate)), mbps(min(up/2, assuredRate)), mbps(down), mbps(up), string(l.State),
		})
	}
	w.Flush()
	return out.Bytes()
}

func mbps(bps int64) string {
	text := fmt.Sprintf("%d.%06d", bps/1_000_000, bps%1_000_000)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}

// csvText keeps a text on one line, and from being a formula in a spreadsheet or a comment in LibreQoS.
func csvText(text string) string {
	text = strings.TrimSpace(strings.Join(strings.FieldsFunc(text, unicode.IsControl), " "))
	if strings.IndexAny(text, "=+-@#") == 0 {
		return "'" + text
	}
	return text
}
