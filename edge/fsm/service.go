package fsm

import "slices"

// of is the version as a service has it: "" is the main one. Nil when the package has no
// such service.
func (v *version) of(service string) *version {
	if v == nil || service == "" || service == v.serves {
		return v
	}
	for _, x := range v.others {
		if x.serves == service {
			return x
		}
	}
	return nil
}

// soldFor is the version as the service has it whose events a component prices. What is no
// service of sessions, turbo, is a matter of the main one.
func (v *version) soldFor(component int) *version {
	if x := v.of(v.plan.Service(component)); x != nil {
		return x
	}
	return v
}

// gives is the service that a session at a NAS is of, "" for the subscription's main one.
// It hangs on the registry and on the number that is called, which a login and every report
// have alike: see docs/development/design/sessions.md.
func (n *NAS) gives(called string) string {
	if n == nil {
		return ""
	}
	if called != "" && n.Calls != "" {
		return n.Calls
	}
	return n.Service
}

// lacks tells whether the offering in force has no service of the session's kind.
func (s *State) lacks(sub *Subscription, sess *Session) bool {
	if sess.Service == "" {
		return false
	}
	o := s.inForce(sub, s.seconds())
	return o != nil && o.of(sess.Service) == nil
}

// same tells whether a session is of the service that the version is of.
func (v *version) same(service string) bool {
	return service == v.serves || service == "" && v.serves == v.Service
}

// taken counts the sessions of a service that are open or reserved, leaving out those that
// their NAS forgot when it restarted.
func (s *State) taken(sub *Subscription, o *version) int {
	n := s.openCount(sub, o)
	if sub.reserved == 0 {
		return n
	}
	aside := sub.seldom().aside
	if o.serves == o.Service {
		return n + int(sub.reserved) - len(aside)
	}
	for _, service := range aside {
		if service == o.serves {
			n++
		}
	}
	return n
}

// reserveFor notes a reservation of a subscription: those of its main service are a number.
func (sub *Subscription) reserveFor(r *Reservation) {
	sub.reserved++
	if r.Service != "" {
		x := sub.keeps()
		x.aside = append(x.aside, r.Service)
	}
}

// unreserve forgets one.
func (sub *Subscription) unreserve(r *Reservation) {
	sub.reserved--
	if r.Service != "" {
		i := slices.Index(sub.rare.aside, r.Service)
		sub.rare.aside = slices.Delete(sub.rare.aside, i, i+1)
	}
}

// aside names the service of a session where it is not the main one.
func (v *version) aside() string {
	if v.serves == v.Service {
		return ""
	}
	return v.serves
}
