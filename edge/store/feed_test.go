package store

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
)

// subscribersRows are those of n subscribers, numbered on from after.
func subscribersRows(t *testing.T, after uint64, n int) (rows []feed.Row) {
	add := func(kind feed.Kind, id string, entity any) {
		body, err := feed.Encode(entity)
		if err != nil {
			t.Fatal(err)
		}
		after++
		rows = append(rows, feed.Row{Number: after, Kind: kind, ID: id, Version: 1, Body: body})
	}
	for range n {
		id := fmt.Sprint(after)
		add(feed.KindSubscription, "s"+id, &feed.Subscription{ID: "s" + id, Account: "a" + id, Login: "u" + id, Offering: "o", Password: []byte("sealed " + id)})
		add(feed.KindLease, "b"+id, &feed.Lease{Bucket: "b" + id, Account: "a" + id, Unit: "EUR", Epoch: 1, Granted: int64(after)})
	}
	return rows
}

// The feed's rows are encoded and read in memory that the next ones take over: the state keeps
// nothing of it, and is the one that fresh memory makes.
func TestRowsLeaveTheirMemoryToTheNext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, apart := newCluster(t, 1).leader(), fsm.New()
		do := func(c command.Command) {
			m.do(c)
			apart.Apply(c)
			apart.TakeEntries()
		}
		do(&command.Configure{Region: "north", Policy: command.DefaultPolicy()})
		do(&command.OpenEpoch{Epoch: 1})
		do(&command.Tick{Clocks: []int64{time.Now().UnixMicro()}})
		for _, n := range []int{40, 3, 500, 40} {
			do(&command.Feed{Rows: subscribersRows(t, apart.FeedVersion, n)})
		}
		m.store.View(func(s *fsm.State) {
			if s.FeedVersion != 2*583 || !bytes.Equal(s.Dump(), apart.Dump()) {
				t.Errorf("after row %d the state is another than rows in fresh memory make", s.FeedVersion)
			}
		})
	})
}
