package addrlist

import (
	"fmt"
	"slices"
	"strings"
)

// entryLife makes an entry dynamic, so that the router does not write it to its disk. Each import renews it.
const entryLife = "timeout=30w"

// asRouterOS updates two address lists and the simple queues. It adds before it removes, so a line that stays blocked
// is never let through. The router skips a part that it already has, so a payment does not touch the queues.
func asRouterOS(list List) []byte {
	lists := routerOSUpdate{key: "comment", where: `list~"^meridian-(blocked|redirected)\$"`,
		menus: []string{"/ip firewall address-list", "/ipv6 firewall address-list"}}
	for _, state := range []State{Blocked, Redirected} {
		for i, menu := range lists.menus {
			for _, p := range list.addresses(state, i == 0) {
				key := routerOSText(fmt.Sprint(state, " ", p))
				lists.put(menu, key, fmt.Sprintf("list=meridian-%s address=%s comment=%s", state, p, key), entryLife)
			}
		}
	}
	queues := routerOSUpdate{key: "name", where: `name~"^meridian-"`, menus: []string{"/queue simple"}}
	for _, l := range list.Lines {
		if l.Up > 0 || l.Down > 0 {
			key, targets := routerOSText("meridian-"+l.Subscription), join(outermost(slices.Clone(l.Addresses)), ",")
			queues.put(queues.menus[0], key, "name="+key,
				fmt.Sprintf("target=%s max-limit=%d/%d comment=%s", targets, l.Up, l.Down, routerOSText(l.Login)))
		}
	}
	return append(routerOSPart("meridianLists", lists.commands()), routerOSPart("meridianQueues", queues.commands())...)
}

// routerOSUpdate brings the items of some menus up to date. The array meridianOld maps the keys of the router's items to
// their ids. An item that is still in it at the end is removed.
type routerOSUpdate struct {
	menus      []string
	where, key string // which items are Meridian's, and the property that tells them apart
	puts       []string
}

// put adds an item, or sets the values of one that exists.
func (u *routerOSUpdate) put(menu, key, identity, values string) {
	old := fmt.Sprintf("($meridianOld->%s)", key)
	u.puts = append(u.puts, fmt.Sprintf(`:if ([:typeof %s] = "id") do={ %s set %[1]s %[4]s; :set %[1]s true } `+
		`else={ %[2]s add %[3]s %[4]s }`, old, menu, identity, values))
}

func (u *routerOSUpdate) commands() []string {
	before, after := []string{`:set meridianOld [:toarray ""]`}, []string{}
	for _, menu := range u.menus {
		each := fmt.Sprintf(`:foreach id in=[%s find where %s] do={ :local key [:tostr [%[1]s get $id %[3]s]]; `,
			menu, u.where, u.key)
		// An entry without a key cannot be matched, and would make the new one a duplicate.
		before = append(before, each+`:if ($key = "") do={ `+menu+` remove $id } else={ :set ($meridianOld->$key) $id } }`)
		after = append(after, each+`:if ([:typeof ($meridianOld->$key)] = "id") do={ `+menu+` remove $id } }`)
	}
	return slices.Concat(before, u.puts, after)
}

// routerOSPart runs commands unless a global variable says that they have run.
func routerOSPart(variable string, commands []string) []byte {
	tag := tagOf([]byte(strings.Join(commands, "\n")))
	out := fmt.Appendf(nil, ":global meridianOld\n:global %s\n:if ($%[1]s != %q) do={ :set %[1]s \"old\" }\n", variable, tag)
	for _, line := range commands {
		out = fmt.Appendf(out, ":if ($%s = \"old\") do={ %s }\n", variable, line)
	}
	return fmt.Appendf(out, ":set %s %q\n", variable, tag)
}

// routerOSText quotes a text. Every byte that could mean something in a script becomes a hexadecimal escape.
func routerOSText(text string) string {
	out := []byte{'"'}
	for _, c := range []byte(text) {
		letter := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
		if letter || strings.IndexByte("0123456789 -_.@", c) >= 0 {
			out = append(out, c)
		} else {
			out = fmt.Appendf(out, `\%02X`, c)
		}
	}
	return string(out) + `"`
}
