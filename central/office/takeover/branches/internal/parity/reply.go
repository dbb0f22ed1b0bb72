package parity

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/oldreply"
	"meridian/radius/attr"
	"meridian/radius/dictionary"
	"meridian/radius/nasprofile"
)

// Router is one way in which NAS are answered.
type Router struct {
	Names   []string // of some of the branch's NAS that are answered so
	Profile *nasprofile.Profile
	Extras  nasprofile.Extras
}

// Network builds replies with the code that a region uses.
type Network struct {
	Dictionary *dictionary.Dictionary
	Routers    []*Router                    // of the branch
	ByNAS      map[string]*Router           // of the whole region
	Offerings  map[string]nasprofile.Extras // by id
	Whole      bool                         // the package has every attribute that the old server sends
	HasPool    bool                         // the region gives out addresses

	cache map[Login]*Carried
}

// Login is what decides the reply of a subscription. The reply and the speeds are the old system's.
type Login struct {
	Offering            *tariff.Offering
	Reply               string
	DownKbps, UpKbps    int64
	SpeedUnknown, Fixed bool
}

// Carried is what becomes of a login's old reply.
type Carried struct {
	Lines       []string     // the subscription's own attributes
	Differences []Difference // from the reply in the package

	network *Network
	login   Login
	own     nasprofile.Extras
	shapes  bool
}

// maxCached bounds the cache, which is emptied at the limit.
const maxCached = 10_000

// Sendable returns the templates that a region can send, as far as one list holds them.
func Sendable(d *dictionary.Dictionary, templates []oldreply.Pair) (kept []oldreply.Pair) {
	for _, p := range templates {
		if _, err := nasprofile.CompileExtras(d, oldreply.Lines(append(kept, p))); err == nil {
			kept = append(kept, p)
		}
	}
	return kept
}

// Carry gives a subscription those of its old attributes that its NAS and its offering do not send anyway.
func (n *Network) Carry(l Login) *Carried {
	if c := n.cache[l]; c != nil {
		return c
	}
	if n.cache == nil || len(n.cache) >= maxCached {
		n.cache = map[Login]*Carried{}
	}
	c := &Carried{network: n, login: l}
	n.cache[l] = c
	templates := Sendable(n.Dictionary, oldreply.Templates(l.Reply, l.DownKbps, l.UpKbps))
	if l.SpeedUnknown && l.Offering.Profile.DownBps+l.Offering.Profile.UpBps > 0 { // they could override the chosen speed
		templates = slices.DeleteFunc(templates, oldreply.Pair.MayShape)
	}
	c.shapes = slices.ContainsFunc(templates, oldreply.Pair.MayShape)
	want := c.try(templates)
	for _, p := range slices.Clone(templates) {
		fewer := slices.DeleteFunc(slices.Clone(templates), func(q oldreply.Pair) bool { return q.Key() == p.Key() })
		if c.try(fewer) == want {
			templates = fewer
		}
	}
	c.try(templates)
	for _, r := range n.Routers {
		c.Differences = append(c.Differences, c.compare(r, r.Names, n.normal(oldreply.Parse(l.Reply)), c.values(), n.Whole)...)
	}
	return c
}

// try sets the subscription's attributes, and returns what all routers would get.
func (c *Carried) try(templates []oldreply.Pair) string {
	c.Lines = oldreply.Lines(templates)
	c.own, _ = nasprofile.CompileExtras(c.network.Dictionary, c.Lines) // Sendable has compiled them
	var all []string
	for _, r := range c.network.Routers {
		all = append(all, oldreply.Format(c.render(r, c.values())))
	}
	return strings.Join(all, "\n\n")
}

// values has the old speed, because another speed is a difference of its own.
func (c *Carried) values() nasprofile.Values {
	p := &c.login.Offering.Profile
	v := nasprofile.Values{DownBps: c.login.DownKbps * 1000, UpBps: c.login.UpKbps * 1000, Garden: p.Garden,
		InterimSeconds: int64(p.InterimSeconds), PPP: true}
	if c.login.SpeedUnknown {
		v.DownBps, v.UpBps = p.DownBps, p.UpBps
	}
	if !c.login.Fixed {
		v.Pool = p.Pool
	}
	return v
}

func (c *Carried) render(r *Router, v nasprofile.Values) (pairs []oldreply.Pair) {
	var b attr.Builder
	err := r.Profile.Accept(&b, &v, r.Extras, c.network.Offerings[c.login.Offering.ID], c.own)
	list, tooLong := b.List()
	if err != nil || tooLong != nil {
		return nil // a region would send nothing either
	}
	for _, p := range c.network.Dictionary.Describe(list) {
		pairs = append(pairs, oldreply.Pair(p))
	}
	return c.network.normal(pairs)
}

// normal spells and sorts attributes in one way, so that equal replies compare equal.
func (n *Network) normal(pairs []oldreply.Pair) (out []oldreply.Pair) {
	for _, p := range pairs {
		name, digits, _ := strings.Cut(p.Name, ":")
		tag, _ := strconv.ParseUint(digits, 10, 5) // 0 without a tag
		if a := n.Dictionary.Lookup(name); a != nil && a.Unsendable == "" {
			if list, err := n.Dictionary.Encode(a, byte(tag), p.Value); err == nil && len(list) > 0 {
				p = oldreply.Pair(n.Dictionary.Describe(list)[0])
			}
		}
		if _, counts := p.Normal(); counts {
			out = append(out, p.Masked())
		}
	}
	slices.SortStableFunc(out, func(a, b oldreply.Pair) int { return cmp.Compare(a.Name, b.Name) })
	return out
}

// compareSeen compares a reply that the old server has given.
func (c *Carried) compareSeen(old *Old) (list []Difference) {
	n, v := c.network, c.values()
	if v.PPP = !old.NotPPP; old.DownKbps+old.UpKbps > 0 {
		v.DownBps, v.UpBps = old.DownKbps*1000, old.UpKbps*1000
	}
	pairs := n.normal(oldreply.Parse(old.Reply))
	if old.Address != "" && !c.login.Fixed && !n.HasPool {
		pairs = append(pairs, oldreply.Pair{Name: "Framed-IP-Address", Value: "from a pool"})
	}
	if r := n.ByNAS[old.NAS]; r != nil {
		return c.compare(r, []string{old.NAS}, pairs, v, true)
	}
	for _, r := range n.Routers {
		list = append(list, c.compare(r, r.Names, pairs, v, true)...)
	}
	return list
}

// compare lists the attributes that a router would lose, and those that it would gain if the old reply is whole.
func (c *Carried) compare(r *Router, names []string, old []oldreply.Pair, v nasprofile.Values, whole bool) (list []Difference) {
	sent := c.render(r, v)
	lost, gained := byCause(without(old, sent)), byCause(without(sent, old))
	for _, cause := range []string{Reply, Timers} {
		if lost[cause] != "" || gained[cause] != "" && whole && cause == Reply {
			list = append(list, Difference{Cause: cause, Old: lost[cause], New: gained[cause], NAS: names})
		}
	}
	return list
}

func without(pairs, others []oldreply.Pair) []oldreply.Pair {
	return slices.DeleteFunc(slices.Clone(pairs), func(p oldreply.Pair) bool {
		return slices.ContainsFunc(others, func(q oldreply.Pair) bool {
			a, _ := p.Normal()
			b, _ := q.Normal()
			return a == b
		})
	})
}

func byCause(pairs []oldreply.Pair) map[string]string {
	texts := map[string]string{}
	for _, p := range pairs {
		cause := Reply
		if p.Key() == "session-timeout" || p.Key() == "acct-interim-interval" {
			cause = Timers
		}
		if p.Key() == "class" { // it may differ in each reply
			p.Value = "•••"
		}
		texts[cause] = strings.TrimPrefix(texts[cause]+", "+p.String(), ", ")
	}
	return texts
}
