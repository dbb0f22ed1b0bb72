package fsm

import "meridian/edge/command"

// normalised returns a called number in the form that the components' prefixes know. Sessions and usage records keep
// that form, so whoever prices a record again finds its zone without normalising.
func (s *State) normalised(v *version, called string, components ...int) string {
	if s.Level < command.LevelNumbers || called == "" {
		return called
	}
	n, _ := v.plan.Number(called, components...) // a text that is no number stays as it is
	return n.Number
}

// normalisedEvent returns the event with its destination normalised. A retry of an event that was recorded with the
// destination as sent, at a lower feature level, stays as it is, so that it is still recognised.
func (s *State) normalisedEvent(c *command.Event) *command.Event {
	sub := s.subscriptions.get(c.Subscription)
	if s.Level < command.LevelNumbers || c.Destination == "" || sub == nil {
		return c
	}
	o := s.inForce(sub, s.seconds())
	if o == nil || o.plan.Component(c.Usage) < 0 {
		return c
	}
	e := *c
	e.Destination = s.normalised(o, c.Destination, o.plan.Component(c.Usage))
	if e.Destination == c.Destination || s.soldAlready(c) {
		return c
	}
	return &e
}

// soldAlready reports whether exactly this event has been sold.
func (s *State) soldAlready(c *command.Event) bool {
	if have := s.bySessionID.first(eventsNAS, c.ID); have != nil {
		return have.sells(c)
	}
	res, _ := s.soldBefore(c)
	return res.Code == command.Repeated
}
