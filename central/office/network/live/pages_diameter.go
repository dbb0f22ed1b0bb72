package live

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"meridian/central/database/db"
	"meridian/central/office/kit/console"
	"meridian/internal/setting/diameter/peer"
	"meridian/internal/web"
)

func diameterPath(id string) string { return web.Path("/v1/nas", id, "diameter") }

func groupLines(p peer.Peer) []string {
	lines := make([]string, len(p.RatingGroups))
	for i, g := range p.RatingGroups {
		lines[i] = g.String()
	}
	return lines
}

// fillDiameter puts a NAS's settings into its form.
func fillDiameter(r *console.Request, id string) {
	var p DiameterPeer
	if r.Check(r.Get(diameterPath(id), &p)) && !p.Off {
		r.Form.Set("diameter", "true")
		r.Form.Set("rating_groups", strings.Join(groupLines(p.Peer), "\n"))
		r.Form.Set("apns", strings.Join(db.Column(p.APNs, peer.APNRule.String), "\n"))
		r.Form.Set("realm", p.Realm)
		r.Form.Set("events", p.Events)
		r.Form.Set("tls_only", strconv.FormatBool(p.TLSOnly))
	}
}

// readDiameter returns the form's settings. It finds their faults before the NAS itself is saved.
func readDiameter(r *console.Request) (p DiameterPeer, ok bool) {
	f := r.Form
	if !f.Checked("diameter") {
		return DiameterPeer{Off: true}, true
	}
	f.Set("vendor", cmp.Or(f.Get("vendor"), "generic"))
	p.Events, p.TLSOnly = f.Get("events"), f.Checked("tls_only")
	for line := range strings.Lines(f.Get("rating_groups")) {
		if g, valid := peer.ParseRatingGroup(line); valid {
			p.RatingGroups = append(p.RatingGroups, g)
		} else if strings.TrimSpace(line) != "" {
			f.Fail("rating_groups", web.T(r, "Write one rating group in each line, such as {example}.", web.LTR(r, "100=voice")))
		}
	}
	p.Realm = f.Get("realm")
	for line := range strings.Lines(f.Get("apns")) {
		if rule, valid := peer.ParseAPNRule(line); valid {
			p.APNs = append(p.APNs, rule)
		} else if strings.TrimSpace(line) != "" {
			f.Fail("apns", web.T(r, "Write one APN in each line, such as {example}.", web.LTR(r, "ims=exempt")))
		}
	}
	return p, r.Check(checkPeer(p.Peer)) && !f.Failed()
}

// saveDiameter writes the settings if they have changed.
func saveDiameter(r *console.Request, id string, p DiameterPeer) bool {
	var old DiameterPeer
	if !r.Check(r.Get(diameterPath(id), &old)) {
		return false
	}
	same := old.Off == p.Off && old.Events == p.Events && old.TLSOnly == p.TLSOnly && slices.Equal(old.RatingGroups, p.RatingGroups)
	if p.APNs == nil && !old.Off {
		p.APNs = []peer.APNRule{} // absent ones would stay
	}
	same = same && old.Realm == p.Realm && slices.Equal(old.APNs, p.APNs)
	return same || r.Submit(diameterPath(id), p, nil)
}

// diameterFacts says what to enter in a peer.
func diameterFacts(ctx context.Context, c NASContact) []web.Fact {
	l := cmp.Or(c.DiameterServer, &peer.Listener{Port: peer.Port, TLSPort: peer.TLSPort})
	groups := groupLines(*c.Diameter)
	apns := db.Column(c.Diameter.APNs, peer.APNRule.String)
	name := cmp.Or(c.Diameter.Realm, l.Realm)
	realm := web.ID(name)
	if name == peer.OwnRealm {
		realm = web.Text(web.T(ctx, "The peer’s own realm"))
	}
	return []web.Fact{
		{Label: web.T(ctx, "Diameter server"), Value: web.ID(cmp.Or(c.Server, unknownServer))},
		{Label: web.T(ctx, "TCP port"), Value: web.ID(strconv.Itoa(int(l.Port))), Hide: c.Diameter.TLSOnly},
		{Label: web.T(ctx, "TLS port"), Value: web.ID(strconv.Itoa(int(l.TLSPort))).WithNote(web.T(ctx, "It uses the certificates of RadSec."))},
		{Label: "Destination-Host", Value: web.ID(l.Host), Hide: l.Host == ""},
		{Label: "Destination-Realm", Value: realm, Hide: name == ""},
		{Label: "APN", Value: web.ID(strings.Join(apns, ", ")), Hide: len(apns) == 0},
		{Label: web.T(ctx, "Rating groups"), Value: web.ID(strings.Join(groups, ", ")), Hide: len(groups) == 0},
	}
}
