package fsm

import (
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"meridian/internal/pure/journal"
)

func TestSessionsOfAnIDAreFoundByTheirStarts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		x, all := sessionIndex{}, map[journal.SessionKey]*Session{}
		name := rapid.SampledFrom([]string{"a", "b"})
		for range 60 {
			key := journal.SessionKey{NAS: name.Draw(t, "NAS"), ID: name.Draw(t, "id"), Start: rapid.Int64Range(0, 3).Draw(t, "start")}
			if sess := all[key]; sess != nil {
				x.remove(sess)
				delete(all, key)
			} else {
				all[key] = &Session{Key: key}
				x.add(all[key])
			}
			var got []journal.SessionKey
			for _, nas := range sortedKeys(x) {
				if x[nas].len() == 0 {
					t.Fatalf("NAS %s has no session, and an index", nas)
				}
				for _, id := range []string{"a", "b"} {
					for sess := x.first(nas, id); sess != nil; sess = sess.later {
						got = append(got, sess.Key)
					}
				}
			}
			if want := slices.SortedFunc(maps.Keys(all), compareSession); !slices.Equal(got, want) {
				t.Fatalf("%v, want %v", got, want)
			}
		}
	})
}
