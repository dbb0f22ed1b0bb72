// Package addresses keeps a node's address lists ready for the routers that poll them. It works only when one does.
package addresses

import (
	"cmp"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/region/addrlist"
)

// rereadEvery is how often all lines are read. It finds what only time has changed, such as a speed for the night.
const rereadEvery = time.Minute

// Errors of Lists.Get. The router keeps the list that it has.
var (
	ErrNotServing = errors.New("the region waits for an epoch, or its backlog is full")
	ErrEmpty      = errors.New("no service has a fixed address in the list's networks")
)

// View calls a function with the replica's state.
type View func(func(*fsm.State))

// Document is a list in one format.
type Document struct {
	Body []byte
	Tag  string

	settings *addrlist.Settings
}

type documentKey struct{ nas, format string }

// Lists has the region's lines, and the documents that are still true. The zero value is ready.
type Lists struct {
	mu        sync.Mutex
	reader    fsm.LineReader
	readAt    time.Time
	reading   int              // counts the readings of all lines
	lines     map[string]*line // by subscription
	sorted    []*addrlist.Line // nil when a line has come or gone
	documents map[documentKey]Document
	ended     []netip.Prefix
	endedAsOf uint64 // the version of their settings; 0 if the region has never had one

	fetched sync.Map // time.Time by NAS
}

type line struct {
	addrlist.Line
	reading int // the last in which it was seen
}

// Get returns a router's list. Settings that have not changed must be the same pointer.
func (l *Lists) Get(view View, nas string, s *addrlist.Settings, f addrlist.Format, now time.Time) (Document, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.refresh(view, now); err != nil {
		return Document{}, err
	}
	key := documentKey{nas, f.Name}
	d := l.documents[key]
	if d.settings != s {
		list := s.Select(l.inOrder(), l.ended...)
		if len(list.Lines) == 0 && l.endedAsOf == 0 { // after the end of a router's last line, an empty list is right
			return Document{}, ErrEmpty
		}
		d.settings = s
		d.Body, d.Tag = f.Render(list)
		l.documents[key] = d
	}
	l.fetched.Store(nas, now)
	return d, nil
}

func (l *Lists) refresh(view View, now time.Time) error {
	if l.lines == nil {
		l.lines, l.documents = map[string]*line{}, map[documentKey]Document{}
	}
	all := now.Sub(l.readAt) >= rereadEvery
	view(func(s *fsm.State) {
		all = all || l.reader.Lost(s)
		l.readEnded(s, all)
	})
	if all {
		l.reader, l.readAt = fsm.LineReader{}, now
		l.reading++
	}
	for more, ok := true, true; more; {
		view(func(s *fsm.State) {
			ok = s.Judges() && !l.reader.Lost(s)
			more = ok && l.reader.Read(s, l.put)
		})
		if !ok {
			l.readAt = time.Time{}
			return ErrNotServing
		}
	}
	if all {
		l.dropUnseen()
	}
	return nil
}

// readEnded follows the addresses of ended lines. Without again, it does nothing while their settings are unchanged.
func (l *Lists) readEnded(s *fsm.State, again bool) {
	version := s.SettingsVersion(addrlist.KindEnded)
	if version == l.endedAsOf && !again {
		return
	}
	if ended := s.EndedAddresses(); version != l.endedAsOf || !slices.Equal(ended, l.ended) {
		l.ended, l.endedAsOf = ended, version
		clear(l.documents)
	}
}

func (l *Lists) dropUnseen() {
	for id, old := range l.lines {
		if old.reading != l.reading {
			l.put(addrlist.Line{Subscription: id})
		}
	}
}

func (l *Lists) put(now addrlist.Line) {
	old := l.lines[now.Subscription]
	if old == nil {
		if len(now.Addresses) == 0 {
			return
		}
		old = &line{}
		l.lines[now.Subscription], l.sorted = old, nil
	}
	old.reading = l.reading
	if old.Equal(&now) {
		return
	}
	maps.DeleteFunc(l.documents, func(_ documentKey, d Document) bool {
		return slices.ContainsFunc(old.Addresses, d.settings.Covers) || slices.ContainsFunc(now.Addresses, d.settings.Covers)
	})
	old.Line = now
	if len(now.Addresses) == 0 {
		delete(l.lines, now.Subscription)
		l.sorted = nil
	}
}

func (l *Lists) inOrder() []*addrlist.Line {
	if l.sorted == nil {
		for _, x := range l.lines {
			l.sorted = append(l.sorted, &x.Line)
		}
		slices.SortFunc(l.sorted, func(a, b *addrlist.Line) int { return cmp.Compare(a.Subscription, b.Subscription) })
	}
	return l.sorted
}

// Fetched returns when each NAS last got its list from this node.
func (l *Lists) Fetched() map[string]time.Time {
	out := map[string]time.Time{}
	for key, value := range l.fetched.Range {
		nas, _ := key.(string)
		out[nas], _ = value.(time.Time)
	}
	return out
}

// UnpaidAt returns the login of the only line with an address, if a payment would restore that line.
func (l *Lists) UnpaidAt(view View, address netip.Addr, now time.Time) (login string, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.refresh(view, now) != nil {
		return "", false
	}
	var found []*addrlist.Line
	for _, x := range l.inOrder() {
		if slices.ContainsFunc(x.Addresses, func(p netip.Prefix) bool { return p.Contains(address) }) {
			found = append(found, x)
		}
	}
	if len(found) != 1 || found[0].State != addrlist.Redirected {
		return "", false
	}
	return found[0].Login, true
}
