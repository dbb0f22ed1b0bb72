package aaa

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/setting/reply"
	"meridian/radius"
	"meridian/radius/dictionary"
	"meridian/radius/nasprofile"
)

// replies follows the region's profiles, extra attributes and walled garden. Requests read an immutable snapshot.
type replies struct {
	snap atomic.Pointer[replySnapshot]

	mu                            sync.Mutex // one refresh at a time
	dictionaries                  *settings.Cache[string]
	profiles                      *settings.Cache[nasprofile.Spec]
	nas, offerings, subscriptions *settings.Cache[reply.Extra]
	garden                        *settings.Cache[reply.Garden]
	daily                         *settings.Cache[bool]
}

// replySnapshot is the settings, compiled.
type replySnapshot struct {
	dictionary                    *dictionary.Dictionary
	dictionaryFault               error
	profiles                      map[string]*nasprofile.Profile // the edited ones
	nas, offerings, subscriptions map[string]extra
	garden                        *reply.Garden
	gardenLines                   nasprofile.Extras
	hadGarden                     bool            // now or earlier, so sessions may be in it
	daily                         map[string]bool // the NAS that get a Session-Timeout if they have no CoA
	problems                      []string
}

type extra struct {
	stored *reply.Extra
	lines  nasprofile.Extras
}

func newReplies() *replies {
	r := &replies{
		dictionaries: settings.NewCache[string](reply.KindDictionary), profiles: settings.NewCache[nasprofile.Spec](reply.KindProfile),
		nas: settings.NewCache[reply.Extra](reply.KindNAS), offerings: settings.NewCache[reply.Extra](reply.KindOffering),
		subscriptions: settings.NewCache[reply.Extra](reply.KindSubscription), garden: settings.NewCache[reply.Garden](reply.KindGarden),
		daily: settings.NewCache[bool](reply.KindDailyLogin),
	}
	r.snap.Store(&replySnapshot{dictionary: dictionary.Builtin()})
	return r
}

// refresh makes a new snapshot if a setting has changed. One that does not compile is left out.
func (r *replies) refresh(log Log, logger *slog.Logger) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var renamed, changed, hadGarden bool
	log.View(func(s *fsm.State) {
		renamed, hadGarden = r.dictionaries.Refresh(s), s.SettingsVersion(reply.KindGarden) != 0
		changed = cmp.Or(renamed, r.profiles.Refresh(s), r.nas.Refresh(s), r.offerings.Refresh(s), r.subscriptions.Refresh(s), r.garden.Refresh(s),
			r.daily.Refresh(s))
	})
	if !changed {
		return
	}
	old := r.snap.Load()
	if renamed {
		old = &replySnapshot{}
		old.dictionary, old.dictionaryFault = reply.Dictionary(r.dictionaries.All())
	}
	next := &replySnapshot{dictionary: old.dictionary, dictionaryFault: old.dictionaryFault, profiles: map[string]*nasprofile.Profile{}, hadGarden: hadGarden}
	next.daily = map[string]bool{}
	for nas, on := range r.daily.All() {
		next.daily[nas] = *on
	}
	next.usable("dictionaries", next.dictionaryFault)
	for name, spec := range r.profiles.All() {
		if p, err := nasprofile.Compile(next.dictionary, name, *spec); next.usable("profile "+name, err) {
			next.profiles[name] = p
		}
	}
	next.nas = next.compile("NAS ", r.nas.All(), old.nas)
	next.offerings = next.compile("offering ", r.offerings.All(), old.offerings)
	next.subscriptions = next.compile("subscription ", r.subscriptions.All(), old.subscriptions)
	if g := r.garden.Get(reply.GardenKey); g != nil && g.Filter != "" {
		if lines, err := nasprofile.CompileExtras(next.dictionary, g.Attributes); next.usable("walled garden", err) {
			next.garden, next.gardenLines = g, lines
		}
	}
	if slices.Sort(next.problems); len(next.problems) > 0 {
		logger.Error("reply settings cannot be used", slog.Int("count", len(next.problems)), slog.String("first", next.problems[0]))
	}
	r.snap.Store(next)
}

// usable notes err as a problem, and reports whether it is nil.
func (s *replySnapshot) usable(what string, err error) bool {
	if err != nil {
		s.problems = append(s.problems, fmt.Sprintf("%s: %v", what, err))
	}
	return err == nil
}

func (s *replySnapshot) compile(what string, stored map[string]*reply.Extra, old map[string]extra) map[string]extra {
	out := make(map[string]extra, len(stored))
	for key, x := range stored {
		if old[key].stored == x {
			out[key] = old[key]
		} else if lines, err := nasprofile.CompileExtras(s.dictionary, x.Attributes); s.usable(what+key, err) {
			out[key] = extra{x, lines}
		}
	}
	return out
}

// profile returns the profile that is chosen for a NAS, or else its vendor's.
func (s *replySnapshot) profile(nas *radius.Client) *nasprofile.Profile {
	if x := s.nas[nas.ID].stored; x != nil {
		if p := cmp.Or(s.profiles[x.Profile], nasprofile.Builtin(x.Profile)); p != nil {
			return p
		}
	}
	return cmp.Or(s.profiles[nas.Vendor], profileOf(nas.Vendor))
}

// extras returns a session's lists of attributes in rising order of precedence.
func (s *replySnapshot) extras(nas, offering, subscription string) [3]nasprofile.Extras {
	return [...]nasprofile.Extras{s.nas[nas].lines, s.offerings[offering].lines, s.subscriptions[subscription].lines}
}
