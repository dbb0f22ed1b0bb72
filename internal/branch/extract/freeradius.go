package extract

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/branch/pack"
)

// freeRADIUS reads FreeRADIUS's tables, and daloRADIUS's beside them. The login is the id of its customer and account.
type freeRADIUS struct {
	*extraction
	ignoreCase bool
	logins     map[string]*radiusLogin
	groups     map[string]*pack.Subscription // what a group gives its members
}

type radiusLogin struct {
	pack.Subscription
	groups   []membership
	customer pack.Customer
	plan     *pack.Plan // daloRADIUS's
	nextBill time.Time
}

type membership struct {
	group    string
	priority int64
}

func readFreeRADIUS(x *extraction) {
	f := &freeRADIUS{x, x.db.ignoresCase("radcheck", "username"), map[string]*radiusLogin{}, map[string]*pack.Subscription{}}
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
	x.begin(pack.Branch{NoMoney: noMoney, IgnoreCase: f.ignoreCase})
	f.readLogins()
	f.readGroups()
	if dalo {
		f.readDalo()
	}
	written := map[string]bool{}
	for _, a := range x.order {
		l := f.logins[a.ID]
		write(x, l.customer)
		if a.Closed = l.Login == ""; a.Closed {
			continue
		}
		if group := f.resolve(l); l.plan == nil && !written[group.ID] {
			written[group.ID] = true
			write(x, group)
		}
		x.subscription(l.Subscription)
	}
	readRADIUSNetwork(x)
}

func (f *freeRADIUS) fold(name string) string {
	if f.ignoreCase {
		return strings.ToLower(name)
	}
	return name
}

// owner returns the record of the row's username, and creates it with its account.
func (f *freeRADIUS) owner(r *row) *radiusLogin {
	id := cmp.Or(f.fold(r.text("username")), r.origin().Source)
	if f.logins[id] == nil {
		f.logins[id] = &radiusLogin{Subscription: pack.Subscription{Origin: r.origin(), ID: id, Account: id}, customer: pack.Customer{Origin: r.origin(), ID: id, Name: id}}
		f.addAccount(pack.Account{Origin: r.origin(), ID: id, Customer: id})
	}
	return f.logins[id]
}

// known returns nil, and rejects the row, if its username has no radcheck row.
func (f *freeRADIUS) known(r *row) *radiusLogin {
	l := f.logins[f.fold(r.text("username"))]
	if l == nil {
		r.reject("login %q is not in radcheck", r.text("username"))
	}
	return l
}

func (f *freeRADIUS) group(name string) *pack.Subscription {
	id := f.fold(name)
	if f.groups[id] == nil {
		f.groups[id] = &pack.Subscription{ID: name}
		if strings.EqualFold(name, "daloRADIUS-Disabled-Users") {
			f.groups[id].Status = "blocked"
		}
	}
	return f.groups[id]
}

func (f *freeRADIUS) readLogins() {
	for r := range f.rows("radcheck", "id username attribute value | op") {
		if name := r.text("username"); name == "" || name == "DEFAULT" {
			r.reject("%q is not a login", name)
			continue
		}
		l := f.owner(r)
		if l.Login == "" {
			l.Login = r.login("username")
		}
		f.apply(r, &l.Subscription)
	}
	for r := range f.optional("radreply", "id username attribute value | op") {
		if l := f.known(r); l != nil {
			f.apply(r, &l.Subscription)
		}
	}
}

func (f *freeRADIUS) readGroups() {
	for _, table := range []string{"radgroupcheck", "radgroupreply"} {
		for r := range f.optional(table, "id groupname attribute value | op") {
			f.apply(r, f.group(r.text("groupname")))
		}
	}
	for _, table := range []string{"radusergroup", "usergroup"} {
		for r := range f.optional(table, "username groupname | priority") {
			if l := f.known(r); l != nil {
				l.groups = append(l.groups, membership{r.text("groupname"), r.number("priority")})
			}
		}
	}
}

func passwordType(attribute string) string {
	switch kind, isPassword := strings.CutSuffix(attribute, "-password"); {
	case attribute == "password", isPassword && (kind == "cleartext" || kind == "user"):
		return "clear"
	case isPassword && kind == "sha":
		return "sha1"
	case isPassword && slices.Contains([]string{"nt", "md5", "sha1", "sha2", "crypt"}, kind):
		return kind
	}
	return ""
}

// setPassword keeps the form that serves the most methods. Of two in one form the later wins, as with :=.
func (f *freeRADIUS) setPassword(r *row, s *pack.Subscription, kind string) {
	rank := func(kind string) int { return slices.Index([]string{"nt", "clear"}, kind) }
	if kind == s.PasswordType && r.raw("value") != s.Password {
		f.changed(r.origin(), s.Account, "the login has two passwords, and keeps this later one")
	}
	if rank(kind) >= rank(s.PasswordType) {
		s.Password, s.PasswordType = r.raw("value"), kind
	}
}

// apply reads one check or reply attribute. Its problems never quote the value of an unknown one, which may be secret.
func (f *freeRADIUS) apply(r *row, s *pack.Subscription) {
	attribute, value, ok := strings.ToLower(r.text("attribute")), strings.TrimSpace(r.raw("value")), true
	if kind := passwordType(attribute); kind != "" {
		f.setPassword(r, s, kind)
		return
	}
	if op := r.text("op"); !slices.Contains([]string{"", "=", ":=", "==", "+="}, op) {
		f.changed(r.origin(), s.Account, "the condition %s %s is not carried over", r.text("attribute"), op)
		return
	}
	switch attribute {
	case "auth-type":
		if strings.EqualFold(value, "reject") {
			s.Status = "blocked"
		} else if strings.EqualFold(value, "accept") {
			f.changed(r.origin(), s.Account, "any password was accepted, and now only the right one is")
		}
	case "expiration":
		s.PaidUntil, ok = expiration(value, f.zone)
	case "simultaneous-use":
		s.Sessions = r.number("value")
	case "calling-station-id":
		s.MAC = value
	case "framed-ip-address":
		s.Address = value
	case "mikrotik-rate-limit":
		s.DownKbps, s.UpKbps, ok = rateLimit(value)
	case "wispr-bandwidth-max-down", "huawei-output-average-rate":
		s.DownKbps, ok = kbps(value)
	case "wispr-bandwidth-max-up", "huawei-input-average-rate":
		s.UpKbps, ok = kbps(value)
	case "service-type", "framed-protocol", "framed-compression", "fall-through", "acct-interim-interval": // Meridian has its own
	default:
		f.changed(r.origin(), s.Account, "the attribute %s is not carried over", r.text("attribute"))
	}
	if !ok {
		r.reject("%s is %.60q, which cannot be read", r.text("attribute"), value)
	}
	r.ok(s.Account, 0)
}

// expiration reads FreeRADIUS's date. One without a time is the start of that day.
func expiration(text string, zone *time.Location) (time.Time, bool) {
	if n, err := strconv.ParseUint(text, 10, 32); err == nil {
		return time.Unix(int64(n), 0), true
	}
	text = strings.Join(strings.Fields(strings.ReplaceAll(text, ",", " ")), " ")
	for _, date := range []string{"2 Jan 2006", "Jan 2 2006", "2 January 2006", "January 2 2006", time.DateOnly} {
		for _, clock := range []string{"", " 15:04", " 15:04:05", " 15:04:05 MST", "T15:04:05Z07:00"} {
			if t, err := time.ParseInLocation(date+clock, text, zone); err == nil {
				return bounded(t), true
			}
		}
	}
	return time.Time{}, false
}

// resolve applies a login's groups, and returns the one that is its plan: the first with a speed, or else the first.
func (f *freeRADIUS) resolve(l *radiusLogin) pack.Plan {
	slices.SortStableFunc(l.groups, func(a, b membership) int { return cmp.Compare(a.priority, b.priority) })
	var plan pack.Plan
	for _, m := range l.groups {
		g := f.group(m.group)
		l.Status, l.Sessions, l.PaidUntil = cmp.Or(l.Status, g.Status), cmp.Or(l.Sessions, g.Sessions), cmp.Or(l.PaidUntil, g.PaidUntil)
		l.Address, l.MAC = cmp.Or(l.Address, g.Address), cmp.Or(l.MAC, g.MAC)
		if l.Password == "" {
			l.Password, l.PasswordType = g.Password, g.PasswordType
		}
		if g.Status == "" && (plan.ID == "" || plan.DownKbps == 0 && g.DownKbps > 0) {
			plan = pack.Plan{ID: g.ID, Name: g.ID, DownKbps: g.DownKbps, UpKbps: g.UpKbps}
		}
	}
	plan.ID, plan.Name = cmp.Or(plan.ID, "no-group"), cmp.Or(plan.Name, "No group")
	l.Plan, l.Status = plan.ID, cmp.Or(l.Status, "active")
	if l.nextBill.After(l.PaidUntil) {
		l.PaidUntil = l.nextBill
	}
	if l.plan != nil {
		if l.Plan = l.plan.ID; plan.DownKbps != l.plan.DownKbps || plan.UpKbps != l.plan.UpKbps {
			l.DownKbps, l.UpKbps = cmp.Or(l.DownKbps, plan.DownKbps), cmp.Or(l.UpKbps, plan.UpKbps)
		}
	}
	return plan
}

// readRADIUSNetwork reads the NAS and the sessions.
func readRADIUSNetwork(x *extraction) {
	for r := range x.optional("nas", "id nasname secret | shortname type") {
		x.nas(r, pack.NAS{Name: r.text("shortname"), Address: r.address("nasname"), Secret: r.raw("secret"), Vendor: r.text("type")})
	}
	for r := range x.optional("radacct", "radacctid username acctstarttime acctstoptime | acctsessionid acctupdatetime "+
		"acctinputoctets acctoutputoctets nasipaddress framedipaddress callingstationid") {
		x.session(r, pack.Session{ID: r.text("acctsessionid"), Login: r.text("username"), Start: r.time("acctstarttime"), Stop: r.time("acctstoptime"),
			UpBytes: r.number("acctinputoctets"), DownBytes: r.number("acctoutputoctets"),
			NAS: r.address("nasipaddress"), Address: r.address("framedipaddress"), MAC: r.text("callingstationid")}, r.time("acctupdatetime"))
	}
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
