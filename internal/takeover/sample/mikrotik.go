package sample

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
)

// writeMikroTik writes an export of /ppp, with comments in Windows-1251.
func writeMikroTik(w io.Writer, b *branch) error {
	out := bufio.NewWriter(w)
	put := func(text string) { _, _ = out.WriteString(text) } // Flush returns the first error
	add := func(pairs ...string) {
		line := "add"
		for pair := range slices.Chunk(pairs, 2) {
			if pair[1] == "" {
				continue
			}
			if line += " " + pair[0] + "="; len(line) > 60 {
				put(line + "\\\r\n")
				line = "    "
			}
			line += routerValue(pair[1])
		}
		put(line + "\r\n")
	}
	put("# An invented branch\r\n/ppp profile\r\n")
	for _, p := range b.plans {
		add("name", p.Name, "rate-limit", rateLimit(p.DownKbps, p.UpKbps))
	}
	put("/ppp secret\r\n")
	for s := range b.subscribers {
		disabled := ""
		if s.account.Closed {
			disabled = "yes"
		}
		add("caller-id", s.MAC, "comment", windows1251(s.customer.Name), "disabled", disabled, "name", s.Login, "password", s.Password,
			"profile", s.plan.Name, "remote-address", s.Address, "service", "pppoe")
	}
	return out.Flush()
}

func routerValue(text string) string {
	var out []byte
	for _, c := range []byte(text) {
		if c < ' ' || c > '~' || strings.IndexByte(`"\$?`, c) >= 0 {
			out = fmt.Appendf(out, `\%02X`, c)
		} else {
			out = append(out, c)
		}
	}
	if strings.ContainsAny(string(out), ` \';=[]{}()`) {
		return `"` + string(out) + `"`
	}
	return text
}
