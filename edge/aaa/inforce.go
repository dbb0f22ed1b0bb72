package aaa

import (
	"cmp"
	"crypto/x509"
	"maps"
	"slices"

	"meridian/edge/fsm"
	"meridian/internal/setting/realm"
	"meridian/internal/setting/reply"
)

// problemsShown bounds the problems of reply settings in InForce.
const problemsShown = 20

// InForce returns the settings by which this node answers now.
func (h *Handler) InForce() reply.InForce {
	s := h.replies.snap.Load()
	out := reply.InForce{
		Problems: slices.Clone(s.problems[:min(len(s.problems), problemsShown)]), Garden: s.garden,
		Dictionaries: slices.Sorted(maps.Keys(h.replies.dictionaries.All())), NAS: []reply.NASInForce{}, Profiles: []reply.ProfileInForce{},
	}
	if rules := h.rules.of(""); rules != nil {
		out.Rules = *rules
	}
	for _, id := range slices.Sorted(maps.Keys(s.offerings)) {
		out.Offerings = append(out.Offerings, reply.OfferingInForce{ID: id, Attributes: s.offerings[id].stored.Attributes})
	}
	for id := range s.subscriptions {
		h.log.View(func(state *fsm.State) {
			if _, here := state.Subscription(id); here {
				out.Subscriptions++
			}
		})
	}
	if registered := h.registry.snapshot(); registered != nil {
		for _, id := range slices.Sorted(maps.Keys(registered.byID)) {
			h.describeNAS(&out, s, registered.byID[id])
		}
	}
	h.realms.describe(&out)
	return out
}

func (h *Handler) describeNAS(out *reply.InForce, s *replySnapshot, e *nasEntry) {
	id := e.row.ID
	if e.fault != "" {
		out.Problems = append(out.Problems, "NAS "+id+": "+e.fault)
	}
	if e.client == nil {
		return
	}
	p := s.profile(e.client)
	n := reply.NASInForce{ID: id, Address: e.row.Address, Profile: p.Name(), MessageAuthenticator: e.client.MA.String(),
		Rotating: len(e.client.OldSecret) > 0, Garden: s.hasGarden(e, false) || s.hasGarden(e, true)}
	if rules := h.rules.of(id); rules != h.rules.of("") {
		n.Rules = rules
	}
	if x := s.nas[id].stored; x != nil {
		n.Attributes = x.Attributes
	}
	if client := h.realms.clients.Get(id); client != nil {
		for _, pin := range client.Certificates {
			n.RadSec = append(n.RadSec, cmp.Or(pin.Subject, pin.Fingerprint))
		}
	}
	out.NAS = append(out.NAS, n)
	if !slices.ContainsFunc(out.Profiles, func(x reply.ProfileInForce) bool { return x.Name == p.Name() }) {
		out.Profiles = append(out.Profiles, reply.ProfileInForce{Name: p.Name(), Edited: s.profiles[p.Name()] != nil, Spec: p.Spec()})
	}
}

func (r *realms) describe(out *reply.InForce) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.snap.Load()
	if r.retry {
		out.Problems = append(out.Problems, "EAP, RadSec or proxying: see the node's log")
	}
	if r.radsec != nil {
		out.RadSecPort = r.radsecPort
	}
	if s.certificate != nil && len(s.certificate.Certificate) > 0 {
		if leaf, err := x509.ParseCertificate(s.certificate.Certificate[0]); err == nil {
			out.Certificate, out.CertificateExpires = leaf.Subject.String(), leaf.NotAfter
		}
	}
	if s.vpnOffer.policy != nil {
		out.EAP = slices.Clone(s.vpnOffer.methods)
	}
	if s.offer.policy != nil {
		out.EAP = append(out.EAP, "TLS 1.2")
		if o := r.options.Get(realm.Single); o == nil || !o.TLS12Only {
			out.EAP = append(out.EAP, "TLS 1.3")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.routes)) {
		stored := s.routes[name].setting
		to := reply.RouteInForce{Name: name, Realms: stored.Realms, Unknown: stored.Unknown, NAS: stored.NAS}
		for _, server := range stored.Servers {
			to.Servers = append(to.Servers, server.Auth)
		}
		out.Routes = append(out.Routes, to)
	}
}
