package extract

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/takeover/pack"
)

// This file follows the authorize step of FreeRADIUS 3's default site: rlm_sql, rlm_expiration and rlm_pap.

// recently is how long a session proves that the old server accepts a login's rows.
const recently = 35 * 24 * time.Hour

// decision is what the server has gathered for one login.
type decision struct {
	*freeRADIUS
	l              *radiusLogin
	use            radiusUse
	control, reply []*pair
	matched        []*radiusGroup
	refusal        string
	expired        bool // the login is refused only because its time has run out
	speed          speed
}

// move merges one source's items into a list: := replaces an earlier source's item, = yields to it, and += follows it.
func move(to, from []*pair) []*pair {
	earlier, replaced := len(to), map[string]bool{}
	for _, p := range from {
		at := slices.IndexFunc(to[:earlier], func(q *pair) bool { return q.key == p.key })
		switch {
		case p.op == ":=" && at >= 0 && !replaced[p.key]:
			to[at], replaced[p.key] = p, true
		case p.op == ":=", p.op == "+=", p.op == "=" && at < 0:
			to = append(to, p)
		}
	}
	return to
}

// isCondition reports whether a check item is compared with the request.
func (p *pair) isCondition() bool {
	return p.op != ":=" && p.op != "+=" && p.key != "auth-type" && p.key != "crypt-password"
}

// inRequest finds the attributes that a request may have. A condition on any other is never met.
var inRequest = regexp.MustCompile(
	`^(nas|client|packet|wispr-location|mikrotik-(realm|host))-|station-id|huntgroup|realm|user-name|service-type|framed-(protocol|ip-address)|` +
		`circuit|remote-id|current-time|time-of-day|group$|prefix|suffix|connect-info`)

// fallThrough returns yes, no or "".
func fallThrough(reply []*pair) string {
	p := first(reply, "fall-through")
	if p == nil {
		return ""
	}
	return map[string]string{"yes": "yes", "1": "yes", "no": "no", "0": "no"}[strings.ToLower(p.value)]
}

// decide gathers a login's own items and those of its groups, and then applies them.
func (f *freeRADIUS) decide(l *radiusLogin) *decision {
	d := &decision{freeRADIUS: f, l: l, use: f.uses[l.ID]}
	var own []*pair
	for _, p := range l.checks {
		if p = d.ownCheck(p); p != nil {
			own = append(own, p)
		}
	}
	d.control, d.reply = move(nil, own), move(nil, l.replies)
	through := fallThrough(l.replies)
	if through != "no" {
		through = d.applyGroups(f.members[l.ID])
	}
	if p := first(d.control, "user-profile"); p != nil && through != "no" {
		d.applyGroups(f.members[f.fold(p.value)])
	}
	for _, m := range f.members[l.ID] {
		if m.group.rejects() && !slices.Contains(d.matched, m.group) && !slices.ContainsFunc(m.group.checks, (*pair).isCondition) {
			f.changed(m.Origin, l.Account, "the group %q would refuse the login, but FreeRADIUS does not reach it", m.group.name)
		}
	}
	d.applyPassword()
	d.applyControl()
	d.speed, l.Reply = f.speedOf(d.reply), replyOf(d.reply)
	f.vote(d.use.nas, l.Reply)
	if p := first(d.reply, "framed-ip-address"); p != nil {
		l.Address = p.value
	}
	return d
}

// malformed handles a row for which FreeRADIUS 3 refuses the login. Other versions and sites accept some such rows.
func (d *decision) malformed(p *pair, what string) {
	if d.version2 || d.At.Sub(d.use.last) < recently {
		d.list(p, "FreeRADIUS 3 refuses %s, but this server seems to accept it, so the login stays in service", what)
		return
	}
	d.refusal = cmp.Or(d.refusal, "FreeRADIUS refuses "+what)
	d.list(p, "FreeRADIUS 3 refuses %s, so the login is blocked", what)
}

// ownCheck returns a login's check item as it goes into the control list, or nil. The subscriber is taken to meet the
// conditions on the request.
func (d *decision) ownCheck(p *pair) *pair {
	equals := p.op == "==" || p.op == "="
	switch {
	case p.key == "auth-type" && p.op == "==":
		d.list(p, "Auth-Type == has no effect in FreeRADIUS, and is not carried over")
		return nil
	case p.key == "crypt-password" && p.op == "==":
		d.malformed(p, p.name+" "+p.op)
	case !p.isCondition():
		return p
	case p.key == "expiration" && equals:
	case p.key == "calling-station-id" && equals:
		d.l.MAC = p.value
		return nil
	case inRequest.MatchString(p.key) || p.op == "!*":
		d.list(p, "the condition %s %s is not carried over", p.name, p.op)
		return nil
	default:
		d.malformed(p, p.name+" "+p.op)
	}
	assigned := *p
	assigned.op = ":="
	return &assigned
}

// applyGroups takes the first group whose conditions are met, and the next only after Fall-Through = Yes.
func (d *decision) applyGroups(list []membership) (through string) {
	for _, m := range list {
		g := m.group
		if slices.ContainsFunc(g.checks, func(p *pair) bool { return p.isCondition() && !d.meets(p, g) }) {
			continue
		}
		d.control, d.reply, d.matched = move(d.control, g.checks), move(d.reply, g.replies), append(d.matched, g)
		if through = fallThrough(g.replies); through != "yes" {
			break
		}
	}
	return through
}

// meets judges a group's condition by the login's last session. Without one, it takes the outcome that gives service.
func (d *decision) meets(p *pair, g *radiusGroup) bool {
	if p.key == "expiration" {
		end, ok := expiration(p.value, d.zone)
		if ok && !d.At.After(end) && p.op != "=" {
			d.list(p, "the group's end is not carried over")
		}
		return ok && !d.At.After(end)
	}
	if !inRequest.MatchString(p.key) && p.op != "!*" {
		d.list(p, "no request meets the condition %s %s, so group %q has no effect", p.name, p.op, g.name)
		return false
	}
	d.list(p, "the condition %s %s of group %q is not carried over: its members were judged by their last session", p.name, p.op, g.name)
	seen := map[string]string{"user-name": d.l.Login, "nas-ip-address": cmp.Or(d.use.nas, d.onlyNAS), "calling-station-id": cmp.Or(d.l.MAC, d.use.mac)}[p.key]
	switch {
	case seen == "":
	case p.op == "==", p.op == "=", p.op == "!=":
		return (seen == p.value) != (p.op == "!=")
	case p.op == "=~", p.op == "!~":
		if matches, err := regexp.MatchString(p.value, seen); err == nil {
			return matches == (p.op == "=~")
		}
	}
	return !g.rejects()
}

// applyPassword keeps the form that serves the most methods, and of two in one form the first, as rlm_pap does.
func (d *decision) applyPassword() {
	l, rank := d.l, func(kind string) int { return slices.Index([]string{"nt", "clear"}, kind) }
	var kept *pair
	has := false
	for _, p := range d.control {
		if !p.isPassword() {
			continue
		}
		has = true
		switch kind, text := p.password(); {
		case kind == "":
			d.list(p, "Meridian cannot check this form of %s: set a new password", p.name)
		case kept == nil || rank(kind) > rank(l.PasswordType) || kept.isOldPassword() && !p.isOldPassword():
			l.Password, l.PasswordType, kept = text, kind, p
		case kind == l.PasswordType && text != l.Password:
			d.list(p, "the login has two passwords, and keeps the earlier one")
		}
	}
	method := first(d.control, "auth-type")
	switch value := strings.ToLower(cmp.Or(method, &pair{}).value); {
	case value == "reject":
		d.refusal = "Auth-Type is Reject"
	case value == "accept":
		l.Password, l.PasswordType = "", anyPassword
		d.list(method, "Auth-Type is Accept, so any password is accepted, as before: set one unless the login itself is the secret")
	case !has:
		d.refusal = cmp.Or(d.refusal, "the login has no password")
	case kept != nil && kept.isOldPassword():
		d.malformed(kept, kept.name+" in place of Cleartext-Password")
	case !slices.Contains([]string{"", "pap", "chap", "ms-chap", "mschap", "eap"}, value):
		d.malformed(method, "the Auth-Type "+strconv.Quote(value))
	}
}

func (p *pair) isOldPassword() bool { return p.key == "user-password" || p.key == "password" }

// applyControl applies the limits. The counters count only where rlm_sqlcounter is set up, so each is listed too.
func (d *decision) applyControl() {
	l := d.l
	l.Sessions = pack.NoSessionLimit
	end := func(at time.Time, refusal string) {
		if l.EndsAt.IsZero() || at.Before(l.EndsAt) {
			l.EndsAt = at
		}
		if !at.After(d.At) {
			d.refusal, d.expired = cmp.Or(d.refusal, refusal), d.expired || d.refusal == ""
		}
	}
	for _, p := range d.control {
		n, err := strconv.ParseUint(p.value, 10, 32)
		switch {
		case p != first(d.control, p.key), p.isPassword(), p.key == "auth-type", p.key == "user-profile", p.isCondition() && inRequest.MatchString(p.key):
		case p.key == "expiration":
			at, ok := expiration(p.value, d.zone)
			if !ok {
				d.malformed(p, "the Expiration "+strconv.Quote(p.value))
				at, ok = isoDate(p.value, d.zone)
			}
			if ok {
				end(at, "Expiration is past")
			}
		case p.key == "simultaneous-use" && err == nil:
			l.Sessions = max(int64(n), 1)
		case p.key == "max-all-session" && err == nil && d.use.seconds >= int64(n):
			end(d.At.Truncate(time.Second), "Max-All-Session is used up")
			d.list(p, "Max-All-Session is not carried over, and the service of a login that has used it up has ended")
		case (p.key == "access-period" || p.key == "expire-after") && err == nil && !d.use.first.IsZero():
			end(bounded(d.use.first.Add(time.Duration(n)*time.Second)), p.name+" is over")
			d.list(p, "%s was counted from the first session, and became the end of service", p.name)
		default:
			d.list(p, "the check item %s is not carried over", p.name)
		}
	}
}

// access is the server's answer.
func (d *decision) access() pack.Access {
	return pack.Access{Reason: d.refusal, DownKbps: d.speed.down, UpKbps: d.speed.up, SpeedUnknown: d.speed.unknown, EndsAt: d.l.EndsAt}
}
