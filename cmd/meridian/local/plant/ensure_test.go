package plant

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/edge"
)

func TestEnsureOffering(t *testing.T) {
	const busy, absent = http.StatusServiceUnavailable, http.StatusNotFound
	for _, c := range []struct {
		name     string
		statuses []int // of the requests in turn
		posts    int64
		refused  int
	}{
		{"it exists", []int{http.StatusOK}, 0, 0},
		{"it is new", []int{absent, http.StatusCreated}, 1, 0},
		{"the centre is busy", []int{busy, absent, busy, absent, http.StatusCreated}, 2, 0},
		{"it was stored although the centre was busy", []int{absent, busy, http.StatusOK}, 1, 0},
		{"it is refused", []int{absent, http.StatusBadRequest}, 1, http.StatusBadRequest},
		{"it cannot be read", []int{http.StatusInternalServerError}, 0, http.StatusInternalServerError},
	} {
		t.Run(c.name, func(t *testing.T) {
			var requests, posts atomic.Int64
			centre := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodPost {
					posts.Add(1)
				}
				w.WriteHeader(c.statuses[min(int(requests.Add(1)), len(c.statuses))-1])
				_, _ = w.Write([]byte(`{"offerings": [{"id": "x", "version": 1}]}`))
			}))
			defer centre.Close()
			p := &Plant{Centre: apiclient.New(centre.URL, "")}
			err := p.EnsureOffering(t.Context(), "x", "id: x")
			if c.refused == 0 && err != nil || c.refused != 0 && !apiclient.Refused(err, c.refused) {
				t.Errorf("%v, want a refusal with %d", err, c.refused)
			}
			if posts.Load() != c.posts || int(requests.Load()) != len(c.statuses) {
				t.Errorf("%d requests with %d posts, want %d with %d", requests.Load(), posts.Load(), len(c.statuses), c.posts)
			}
		})
	}
}

func TestARegionThatExistsIsKept(t *testing.T) {
	for status, fails := range map[int]bool{http.StatusConflict: false, http.StatusForbidden: true} {
		centre := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
		}))
		t.Cleanup(centre.Close)
		p := &Plant{Centre: apiclient.New(centre.URL, "")}
		if err := p.createRegion(t.Context(), "key", Region); (err != nil) != fails {
			t.Errorf("status %d: %v", status, err)
		}
	}
}

func TestCatchUpConfirmsTheTimeOnlyAfterALongOutage(t *testing.T) {
	for unused, want := range map[time.Duration]int64{24 * time.Hour: 0, 40 * 24 * time.Hour: 1} {
		var confirmed atomic.Int64
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1/confirm-time" {
				confirmed.Add(1)
			}
			if r.URL.Path != "/status" {
				return
			}
			s := edge.Status{Role: "leader", At: time.Now(), RegionTime: time.Now()}
			if confirmed.Load() == 0 {
				s.RegionTime = s.At.Add(-unused)
			}
			_ = json.NewEncoder(w).Encode(s)
		}))
		t.Cleanup(node.Close)
		if err := new(Plant).catchUp(t.Context(), apiclient.New(node.URL, "")); err != nil || confirmed.Load() != want {
			t.Errorf("unused for %s: confirmed %d times, want %d: %v", unused, confirmed.Load(), want, err)
		}
	}
}
