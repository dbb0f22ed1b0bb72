package edge

import (
	"encoding/json"
	"testing"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/radius/attr"
	"meridian/replication/link"
)

func TestTheCentreHasOpenRecordsClosed(t *testing.T) {
	r := newNOCRegion(t, 1)
	r.strictNAS()
	r.account(attr.AcctInterim, "ann", "a1", 1000, nil)
	cut := func(subject string) (result feed.CutResult, open int) {
		t.Helper()
		if err := json.Unmarshal(r.nodes[0].answerCentre(link.Query{Kind: feed.QueryCut, Subject: subject}), &result); err != nil {
			t.Fatal(err)
		}
		r.nodes[0].store.View(func(s *fsm.State) { open = s.OpenRecords(result.Before, nil) })
		return result, open
	}
	before, open := cut(`{"accounts":["offline"]}`)
	if before.Left != 0 || open != 1 {
		t.Errorf("for an account that is offline: %+v, and %d records are open", before, open)
	}
	r.until("the record is closed", func() bool {
		after, open := cut(`{}`)
		return after.Left == 0 && open == 0 && after.Seq > before.Seq
	})
}
