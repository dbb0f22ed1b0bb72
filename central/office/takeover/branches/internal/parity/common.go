package parity

import (
	"maps"
	"slices"

	"meridian/internal/takeover/oldreply"
)

// Common finds the attributes that belong on a plan: those that all its subscribers get, each with the value of the
// majority if there is one. A subscriber's own value replaces it. The zero value has no subscriber.
type Common struct {
	votes    map[string]*vote // by attribute
	unshaped bool
}

// vote is the state of a Boyer-Moore majority vote.
type vote struct {
	value []oldreply.Pair
	lead  int
}

// Add counts the templates of one subscriber. A blocked one may lack the plan's, and has no vote.
func (c *Common) Add(templates []oldreply.Pair, blocked bool) {
	c.unshaped = c.unshaped || !slices.ContainsFunc(templates, oldreply.Pair.MayShape)
	if blocked {
		return
	}
	own := map[string][]oldreply.Pair{}
	for _, p := range templates {
		own[p.Key()] = append(own[p.Key()], p)
	}
	if c.votes == nil {
		c.votes = map[string]*vote{}
		for name := range own {
			c.votes[name] = &vote{}
		}
	}
	for name, v := range c.votes {
		switch {
		case own[name] == nil, slices.ContainsFunc(own[name], oldreply.Pair.IsPersonal):
			delete(c.votes, name)
		case v.lead == 0, slices.Equal(v.value, own[name]):
			v.value, v.lead = own[name], v.lead+1
		default:
			v.lead--
		}
	}
}

// Shaped reports whether each subscriber has an attribute that may set the speed, its own or the plan's. c may be nil.
func (c *Common) Shaped() bool {
	return c != nil && (!c.unshaped || slices.ContainsFunc(oldreply.Parse(c.String()), oldreply.Pair.MayShape))
}

// String returns the plan's templates, as oldreply.Parse reads them. c may be nil.
func (c *Common) String() string {
	if c == nil {
		return ""
	}
	var all []oldreply.Pair
	for _, name := range slices.Sorted(maps.Keys(c.votes)) {
		all = append(all, c.votes[name].value...)
	}
	return oldreply.Format(all)
}
