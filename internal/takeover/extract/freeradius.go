package extract

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/takeover/pack"
)

// freeRADIUS reads FreeRADIUS's tables, and daloRADIUS's beside them. The login is the id of its customer and account.
type freeRADIUS struct {
	*extraction
	ignoreCase bool
	version2   bool   // by its accounting table
	onlyNAS    string // the address of the NAS, if there is just one
	logins     map[string]*radiusLogin
	groups     map[string]*radiusGroup
	members    map[string][]membership // by login or profile, in the server's order
	uses       map[string]radiusUse
	written    map[string]bool // plans
}

type radiusLogin struct {
	pack.Subscription
	checks, replies []*pair
	customer        pack.Customer

	// The rest is daloRADIUS's.
	plan              *pack.Plan
	nextBill, lastFee time.Time
}

type radiusGroup struct {
	name            string
	checks, replies []*pair
}

type membership struct {
	pack.Origin
	login    string
	group    *radiusGroup
	priority int64
}

// radiusUse sums up a login's sessions. nas and mac are those of the last.
type radiusUse struct {
	first, started, last time.Time
	seconds              int64
	nas, mac             string
}

func readFreeRADIUS(x *extraction) {
	f := &freeRADIUS{extraction: x, ignoreCase: x.db.ignoresCase("radcheck", "username"), logins: map[string]*radiusLogin{},
		groups: map[string]*radiusGroup{}, members: map[string][]membership{}, uses: map[string]radiusUse{}, written: map[string]bool{}}
	f.version2 = x.db.hasColumn("radacct", "acctstartdelay") && !x.db.hasColumn("radacct", "acctupdatetime")
	dalo, noMoney := x.System == "daloradius" || x.db.has("userbillinfo"), true
	if dalo {
		x.System = "daloradius"
		for _, table := range []string{"billing_plans", "invoice"} {
			for range x.optional(table, "id") {
				noMoney = false
				break
			}
		}
	}
	x.begin(pack.Branch{NoMoney: noMoney, IgnoreCase: f.ignoreCase, WholeReplies: true})
	if addresses := readRADIUSNetwork(x, f.count); len(addresses) == 1 && !strings.Contains(addresses[0], "/") {
		f.onlyNAS = addresses[0]
	}
	f.readGroups()
	f.readLogins()
	if dalo {
		f.readDalo()
	}
	for _, a := range x.order {
		l := f.logins[a.ID]
		write(x, l.customer)
		if a.Closed = l.Login == ""; !a.Closed {
			f.writeLogin(l, a)
		}
	}
}

func (f *freeRADIUS) fold(name string) string {
	if f.ignoreCase {
		return strings.ToLower(name)
	}
	return name
}

func (f *freeRADIUS) count(s pack.Session, seconds int64) {
	id := f.fold(s.Login)
	u := f.uses[id]
	if u.first.IsZero() || s.Start.Before(u.first) {
		u.first = s.Start
	}
	if !s.Start.Before(u.started) {
		u.started, u.last, u.nas, u.mac = s.Start, s.Start.Add(time.Duration(seconds)*time.Second), s.NAS, s.MAC
	}
	u.seconds += seconds
	f.uses[id] = u
}

// owner returns the record of a username, and creates it with its account.
func (f *freeRADIUS) owner(at pack.Origin, username string) *radiusLogin {
	id := cmp.Or(f.fold(username), at.Source)
	if f.logins[id] == nil {
		f.logins[id] = &radiusLogin{Subscription: pack.Subscription{Origin: at, ID: id, Account: id}, customer: pack.Customer{Origin: at, ID: id, Name: id}}
		f.addAccount(pack.Account{Origin: at, ID: id, Customer: id})
	}
	return f.logins[id]
}

func (f *freeRADIUS) group(name string) *radiusGroup {
	id := f.fold(name)
	if f.groups[id] == nil {
		f.groups[id] = &radiusGroup{name: name}
	}
	return f.groups[id]
}

func (g *radiusGroup) rejects() bool {
	p := first(g.checks, "auth-type")
	return p != nil && p.op != "==" && strings.EqualFold(p.value, "reject")
}

// readPair reads an item as rlm_sql does: an empty operator compares, and quotes around the value are dropped.
func readPair(r *row, account string) *pair {
	p := &pair{Origin: r.origin(), account: account, name: r.text("attribute"), op: cmp.Or(r.text("op"), "=="), value: r.raw("value")}
	if p.key = strings.ToLower(p.name); r.index["op"] < 0 {
		p.op = ":="
	}
	if n := len(p.value); n > 1 && p.value[0] == p.value[n-1] && strings.IndexByte(`"'`, p.value[0]) >= 0 {
		p.value = p.value[1 : n-1]
	}
	if !p.isPassword() {
		p.value = strings.TrimSpace(p.value)
	}
	return p
}

func (f *freeRADIUS) readReply(r *row, account string) *pair {
	p := readPair(r, account)
	if !slices.Contains([]string{"=", ":=", "+="}, p.op) {
		f.list(p, "FreeRADIUS sends no reply item with the operator %s, so %s is not carried over", p.op, p.name)
	}
	return p
}

func (f *freeRADIUS) readGroups() {
	for r := range f.optional("radgroupcheck", "id groupname attribute value | op") {
		g := f.group(r.text("groupname"))
		g.checks = append(g.checks, readPair(r, ""))
	}
	for r := range f.optional("radgroupreply", "id groupname attribute value | op") {
		g := f.group(r.text("groupname"))
		g.replies = append(g.replies, f.readReply(r, ""))
	}
	if g := f.group("daloRADIUS-Disabled-Users"); len(g.checks) == 0 { // daloRADIUS's schema has this row
		g.checks = []*pair{{name: "Auth-Type", key: "auth-type", op: ":=", value: "Reject"}}
	}
	for _, table := range []string{"radusergroup", "usergroup"} {
		for r := range f.optional(table, "username groupname | priority") {
			m := membership{r.origin(), r.text("username"), f.group(r.text("groupname")), r.number("priority")}
			f.members[f.fold(m.login)] = append(f.members[f.fold(m.login)], m)
		}
	}
	for _, id := range sortedKeys(f.members) {
		f.sortGroups(f.members[id])
	}
}

// sortGroups sorts groups by priority. The database may return equal ones in any order, so one that rejects is put first.
func (f *freeRADIUS) sortGroups(list []membership) {
	late := func(m membership) int {
		if m.group.rejects() {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(list, func(a, b membership) int { return cmp.Or(cmp.Compare(a.priority, b.priority), late(a)-late(b)) })
	for i := 1; i < len(list); i++ {
		if a, b := list[i-1], list[i]; a.priority == b.priority && a.group != b.group {
			f.changed(b.Origin, f.fold(b.login), "the groups %q and %q have one priority, and were taken in this order", a.group.name, b.group.name)
		}
	}
}

func (f *freeRADIUS) readLogins() {
	profiles := map[string]bool{}
	for r := range f.rows("radcheck", "id username attribute value | op") {
		name := r.text("username")
		if name == "" || name == "DEFAULT" {
			r.reject("%q is not a login", name)
			continue
		}
		l := f.owner(r.origin(), name)
		if l.Login == "" {
			l.Login = r.login("username")
		}
		p := readPair(r, l.Account)
		if l.checks = append(l.checks, p); p.key == "user-profile" {
			profiles[f.fold(p.value)] = true
		}
	}
	for _, id := range sortedKeys(f.members) {
		switch m := f.members[id][0]; {
		case f.logins[id] != nil || profiles[id]:
		case m.login != "DEFAULT" && m.login != "" && slices.ContainsFunc(f.members[id], membership.admits):
			f.owner(m.Origin, m.login).Login = m.login
		default:
			f.leaveOut(m.Origin, "", 0, "login %q is not in radcheck", m.login)
			f.answer(pack.Access{Origin: m.Origin, Login: m.login, Reason: "the login has no password"})
		}
	}
	for r := range f.optional("radreply", "id username attribute value | op") {
		if l := f.logins[f.fold(r.text("username"))]; l != nil {
			l.replies = append(l.replies, f.readReply(r, l.Account))
		} else {
			r.reject("login %q is not in radcheck", r.text("username"))
		}
	}
}

// admits reports whether the group has a credential for its members.
func (m membership) admits() bool {
	return slices.ContainsFunc(m.group.checks, func(p *pair) bool {
		return p.isPassword() || p.key == "auth-type" && strings.EqualFold(p.value, "accept")
	})
}

// groupSpeed is the speed that a group gives by itself. It lists nothing, since the group may have no members.
func (f *freeRADIUS) groupSpeed(g *radiusGroup) speed {
	var quiet []*pair
	for _, p := range move(nil, g.replies) {
		quiet = append(quiet, &pair{key: p.key, value: p.value, listed: true})
	}
	return f.speedOf(quiet)
}

// groupSessions is the limit of sessions that a group gives by itself.
func (f *freeRADIUS) groupSessions(name string) int64 {
	if p := first(f.group(name).checks, "simultaneous-use"); p != nil {
		n, _ := strconv.ParseInt(p.value, 10, 32) // applyControl lists a malformed one
		return n
	}
	return pack.NoSessionLimit
}

// groupPlan makes a plan of the group that gives a login its speed, or else of its first group that does not reject.
func (f *freeRADIUS) groupPlan(d *decision) pack.Plan {
	groups := d.matched
	if d.refusal != "" { // it returns to its other groups
		for _, m := range f.members[d.l.ID] {
			groups = append(groups, m.group)
		}
	}
	var best *radiusGroup
	var has speed
	for _, g := range groups {
		if s := f.groupSpeed(g); !g.rejects() && (best == nil || s != (speed{}) && (has == speed{} || s == d.speed && has != d.speed)) {
			best, has = g, s
		}
	}
	if best == nil {
		return pack.Plan{ID: "no-group", Name: "No group"}
	}
	return pack.Plan{ID: best.name, Name: best.name, DownKbps: has.down, UpKbps: has.up, SpeedUnknown: has.unknown}
}

func (f *freeRADIUS) writeLogin(l *radiusLogin, a *pack.Account) {
	d := f.decide(l)
	answer, plan := d.access(), f.groupPlan(d)
	switch l.Status, l.PaidUntil = "active", l.EndsAt; {
	case d.expired && !a.Postpaid:
		l.Status = "suspended"
	case d.refusal != "":
		l.Status = "blocked"
	}
	if l.plan != nil {
		plan = *l.plan
		f.billDalo(l, a)
	}
	// A subscription cannot say "no limit" or "unknown" against its plan, so those get a copy of the plan.
	switch s := d.speed; {
	case d.refusal != "" && !d.expired && s == speed{}, l.plan != nil && !f.written[plan.ID]:
	case s.unknown != plan.SpeedUnknown, s.down == 0 && plan.DownKbps != 0, s.up == 0 && plan.UpKbps != 0:
		kind := "own speed"
		if s.unknown {
			kind = "unknown speed"
		}
		plan.ID, plan.Name = plan.ID+" ("+kind+")", plan.Name+" ("+kind+")"
		plan.DownKbps, plan.UpKbps, plan.SpeedUnknown = 0, 0, s.unknown
		fallthrough
	case s.down != plan.DownKbps || s.up != plan.UpKbps:
		l.DownKbps, l.UpKbps = s.down, s.up
	}
	if l.Plan = plan.ID; !f.written[plan.ID] && plan.Name != "" { // a plan without a name is missing in daloRADIUS
		f.written[plan.ID], plan.Sessions = true, f.groupSessions(plan.ID)
		write(f.extraction, plan)
	}
	f.subscription(l.Subscription, answer)
}

// readRADIUSNetwork reads the NAS and the sessions. It returns the NAS's addresses, and gives each session to visit.
func readRADIUSNetwork(x *extraction, visit func(s pack.Session, seconds int64)) (addresses []string) {
	for r := range x.optional("nas", "id nasname secret | shortname type") {
		addresses = append(addresses, r.address("nasname"))
		x.nas(r, pack.NAS{Name: r.text("shortname"), Address: r.address("nasname"), Secret: r.raw("secret"), Vendor: r.text("type")})
	}
	for r := range x.optional("radacct", "radacctid username acctstarttime acctstoptime | acctsessionid acctupdatetime acctsessiontime "+
		"acctinputoctets acctoutputoctets nasipaddress framedipaddress callingstationid") {
		s := pack.Session{ID: r.text("acctsessionid"), Login: r.text("username"), Start: r.time("acctstarttime"), Stop: r.time("acctstoptime"),
			UpBytes: r.number("acctinputoctets"), DownBytes: r.number("acctoutputoctets"),
			NAS: r.address("nasipaddress"), Address: r.address("framedipaddress"), MAC: r.text("callingstationid")}
		if !s.Start.IsZero() {
			visit(s, cmp.Or(r.number("acctsessiontime"), max(s.Stop.Unix()-s.Start.Unix(), 0)))
		}
		x.session(r, s, r.time("acctupdatetime"))
	}
	return addresses
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
