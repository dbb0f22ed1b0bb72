package projection

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/feed"
)

// A flat-rate session has no record of today before midnight. For one customer's pages, the region is asked.
const (
	maxLinesAsked = 20
	askTodayFor   = time.Second
	// A session is asked about if its last record is older than recordedLately, and younger than longestRecord.
	recordedLately, longestRecord = time.Minute, 27 * time.Hour
)

// newestSessions returns the last few sessions of each of the first subscriptions.
func newestSessions(ctx context.Context, tx store.Tx, subscriptions []string) ([]Session, error) {
	keys := db.Column(subscriptions[:min(len(subscriptions), maxLinesAsked)], func(id string) []any { return []any{id} })
	return db.PerKey[Session](ctx, tx, "newest sessions",
		`SELECT `+sessionColumns+` FROM network_sessions WHERE subscription = ? ORDER BY started_at DESC LIMIT 20`, keys)
}

// AddToday raises the counters of sessions by their open daily records, and returns what it has added. A region that does
// not respond in time adds nothing. It must not be called in a transaction.
func AddToday(ctx context.Context, env *feature.Env, sessions []Session) (added []DayTraffic) {
	type line struct{ region, subscription string }
	open := map[line][]*Session{}
	for i := range sessions {
		s := &sessions[i]
		key, age := line{s.Region, s.Subscription}, env.CoreNow().Sub(s.LastSeen)
		if s.Cause == 0 && age > recordedLately && age < longestRecord && (open[key] != nil || len(open) < maxLinesAsked) {
			open[key] = append(open[key], s)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, askTodayFor)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	for key, list := range open {
		wg.Go(func() {
			var live feed.Live
			body, err := env.Core.Regions.Ask(ctx, key.region, feed.QueryLive, key.subscription)
			if err != nil || json.Unmarshal(body, &live) != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			for _, s := range list {
				if i := slices.IndexFunc(live.Sessions, s.continuesIn); i >= 0 {
					added = append(added, s.raiseTo(&live.Sessions[i]))
				}
			}
		})
	}
	wg.Wait()
	return added
}

func (s *Session) continuesIn(live feed.LiveSession) bool {
	return live.OpenDay != "" && live.NAS == s.NAS && live.ID == s.SessionID && live.Start == s.StartedAt.Unix()
}

func (s *Session) raiseTo(live *feed.LiveSession) DayTraffic {
	more := DayTraffic{Day: live.OpenDay, Seconds: max(live.Seconds-s.Seconds, 0),
		BytesIn: max(counter(live.In)-s.BytesIn, 0), BytesOut: max(counter(live.Out)-s.BytesOut, 0)}
	s.BytesIn, s.BytesOut, s.Seconds = s.BytesIn+more.BytesIn, s.BytesOut+more.BytesOut, s.Seconds+more.Seconds
	s.LastSeen = latest(s.LastSeen, Instant(live.Seen))
	return more
}

// add counts traffic, if its day is in the period.
func (t *DailyTraffic) add(more DayTraffic) {
	if more.Day < t.From || more.Day > t.To {
		return
	}
	i, found := slices.BinarySearchFunc(t.Days, more, func(a, b DayTraffic) int { return strings.Compare(a.Day, b.Day) })
	if !found {
		t.Days = slices.Insert(t.Days, i, DayTraffic{Day: more.Day})
	}
	d := &t.Days[i]
	d.BytesIn, d.BytesOut, d.Seconds = d.BytesIn+more.BytesIn, d.BytesOut+more.BytesOut, d.Seconds+more.Seconds
}
