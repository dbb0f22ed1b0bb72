package verify

import (
	"context"
	"reflect"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

// CheckpointOf returns a checkpoint even if a check fails, so that tests can cut a ledger whose buckets stay whole.
func CheckpointOf(ctx context.Context, centre CentreReader, opt Options) (*Checkpoint, []Finding) {
	a := newAudit(ctx, centre, nil, opt, map[journal.SessionKey]bool{})
	a.saves = true
	a.run(nil)
	return a.next, a.findings()
}

// A field that a checkpoint does not carry is zero in a continued check, which may then miss a fault.
func TestCheckpointKnowsEveryField(t *testing.T) {
	for _, c := range []struct {
		value  any
		fields int
	}{
		{audit{}, 60}, {walk{}, 37}, {forgetting{}, 4}, {movedFees{}, 2}, {feedState{}, 3}, {end{}, 9},
		{ledgerSession{}, 14}, {partState{}, 3}, {countedState{}, 3}, {position{}, 3}, {rating.State{}, 2},
		{Counters{}, 3}, {group{}, 8}, {cover{}, 3}, {least{}, 4}, {borne{}, 2}, {nasOctets{}, 2}, {totals{}, 10},
		{period{}, 8}, {answer{}, 5}, {bonus{}, 5}, {feeEvent{}, 10}, {doubtedRefund{}, 4}, {earned{}, 4},
		{central{}, 2}, {claimed{}, 2},
	} {
		if kind := reflect.TypeOf(c.value); kind.NumField() != c.fields {
			t.Errorf("%s has %d fields, want %d: carry the new one in checkpoint_state.go if it outlives an entry",
				kind, kind.NumField(), c.fields)
		}
	}
}

func TestCheckpointForgetsOldCountsOrdersAndBonuses(t *testing.T) {
	const day, now = secondsPerDay * microsPerSecond, 1000 * secondsPerDay * microsPerSecond
	a := newAudit(t.Context(), nil, nil, Options{}, nil)
	w := a.newWalk()
	for id, at := range map[string]int64{"old": now - 400*day, "recent": now - 10*day} {
		a.answered[id], a.bonuses[bonusKey{payment: id}] = answer{at: at}, &bonus{newest: at}
		w.feed.orders[id] = true
	}
	w.feed.orders["open"] = true
	count := func(began int64) countedKey { return countedKey{subscription: "s", period: began * secondsPerDay} }
	for _, began := range []int64{870, 900, 930, 960, 990} {
		w.counted[count(began)] = countedState{}
	}
	audit, walk := a.trimmed(now), w.trimmed(now)
	for _, c := range [][2]any{
		{audit.answered, map[string]answer{"recent": a.answered["recent"]}},
		{audit.bonuses, map[bonusKey]*bonus{{payment: "recent"}: {newest: now - 10*day}}},
		{walk.feed.orders, map[string]bool{"recent": true, "open": true}},
		{walk.counted, map[countedKey]countedState{count(930): {}, count(960): {}, count(990): {}}},
		{len(a.answered) + len(w.counted), 7}, // the running check still has them
	} {
		if !reflect.DeepEqual(c[0], c[1]) {
			t.Errorf("got %v, want %v", c[0], c[1])
		}
	}
}
