package fsm

import (
	"net/netip"
	"slices"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/addrlist"
)

// recentChanges remembers whose service or money has changed last, so that address lists need not read every line. No
// rule may use it.
type recentChanges struct {
	count uint64
	last  [1 << 17]recentChange
}

type recentChange struct{ subscription, account string }

func (r *recentChanges) at(n uint64) *recentChange { return &r.last[n%uint64(len(r.last))] }

func (r *recentChanges) note(c recentChange) {
	if r != nil {
		*r.at(r.count) = c
		r.count++
	}
}

func (s *State) noteSetting(ref feed.SettingRef) {
	if ref.Kind == addrlist.Kind && s.recent == nil {
		s.recent = &recentChanges{}
	}
	if ref.Kind == kindSubscription {
		s.recent.note(recentChange{subscription: ref.Key})
	}
}

// LineReader reads the lines with fixed addresses from a replica: first all, and then those that may have changed. Its
// zero value begins with all.
type LineReader struct {
	changes *recentChanges
	read    uint64 // so many of them
	cursor  uint64 // among all subscriptions
}

// linesAtOnce bounds the time for which a LineReader holds the state.
const linesAtOnce = 1000

// Lost reports whether the reader has missed changes, or was reading another state. It must then be replaced.
func (r *LineReader) Lost(s *State) bool {
	return r.changes != nil && (r.changes != s.recent || s.recent.count-r.read > uint64(len(s.recent.last)))
}

// Read passes some lines to use, and reports whether more are waiting. A subscription that is no such line, or no longer
// one, comes without addresses. Commands may be applied between two calls.
func (r *LineReader) Read(s *State, use func(addrlist.Line)) (more bool) {
	if s.recent == nil || r.Lost(s) {
		return false
	}
	if r.changes == nil {
		r.changes, r.read = s.recent, s.recent.count
	}
	s = s.previewing()
	classes := s.flowClasses()
	if r.cursor < done {
		r.cursor = s.subscriptions.some(r.cursor, func(sub *Subscription) { use(s.fixedLine(sub.ID, sub, classes)) })
		return true
	}
	seen := map[recentChange]bool{}
	for end := min(r.read+linesAtOnce, s.recent.count); r.read < end; r.read++ {
		c := *s.recent.at(r.read)
		if seen[c] {
			continue
		}
		seen[c] = true
		if c.subscription != "" {
			use(s.fixedLine(c.subscription, s.subscriptions.get(c.subscription), classes))
		}
		for _, sub := range s.subscriptionsOf(c.account) {
			use(s.fixedLine(sub.ID, sub, classes))
		}
	}
	return r.read < s.recent.count
}

// Judges reports whether the region can say who may be online. It cannot while it waits for an epoch or its data, or
// while its backlog is full.
func (s *State) Judges() bool {
	return s.serving() && !s.Fenced && !s.Gathering && s.BacklogUse() < backlogFull
}

// flowClasses lists the traffic classes that the region's exporters charge.
func (s *State) flowClasses() (classes []string) {
	for _, x := range s.sources {
		if x.lasts() {
			classes = append(classes, x.Classes...)
		}
	}
	slices.Sort(classes)
	return slices.Compact(classes)
}

// fixedLine judges a subscription as a login at a NAS that is charged by flows would. sub may be nil.
func (s *State) fixedLine(id string, sub *Subscription, classes []string) addrlist.Line {
	l := addrlist.Line{Subscription: id, Addresses: s.fixedOf(sub)}
	if len(l.Addresses) == 0 {
		return l
	}
	_, _, reason := s.standing(sub)
	l.Login, l.Reason = sub.Login, blockedBy(reason)
	whole := s.inForce(sub, s.seconds())
	if o := whole.of(""); o != nil {
		name, p := s.profile(sub, o)
		p = sub.capped(o, p)
		l.Down, l.Up = p.DownBps, p.UpBps
		unaffordable := func(class string) bool { return !s.affordsFlows(sub, whole.of(class)) }
		switch {
		case l.Reason != "":
		case p.BarService || p.Garden != "":
			l.Reason = s.profileCause(sub, o, name)
		case !s.inService(sub) && (unaffordable("") || slices.ContainsFunc(classes, unaffordable)):
			l.Reason = feed.BlockedNoMoney
		}
	}
	switch l.Reason {
	case "", feed.BlockedRegion, feed.BlockedMoving, feed.BlockedNoOffering: // not the subscriber's doing
		l.State, l.Reason = addrlist.Active, ""
	case feed.BlockedBarred, feed.BlockedPaused:
		l.State = addrlist.Blocked
	default:
		l.State = addrlist.Redirected
	}
	return l
}

// EndedAddresses lists, in order, the prefixes that stay blocked after their line has ended. Those of a pool are left
// out, because the pool gives them to others.
func (s *State) EndedAddresses() (list []netip.Prefix) {
	s.EachSetting(addrlist.KindEnded, func(key, _ string) {
		if p, err := netip.ParsePrefix(key); err == nil {
			if owner, _ := s.poolOf(p); owner == nil {
				list = append(list, p)
			}
		}
	})
	slices.SortFunc(list, netip.Prefix.Compare)
	return list
}
