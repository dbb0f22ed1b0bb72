package iplookup

import (
	"testing"
	"time"
)

func TestOnlyAnotherSessionSupersedesAHolder(t *testing.T) {
	session := func(id string, start, seen int64) Holder {
		from, to := time.Unix(start, 0), time.Unix(seen, 0)
		return Holder{Match: Probable, Region: "north", NAS: "bng", SessionID: id, StartedAt: from, From: &from, To: &to}
	}
	l := Lookup{Holders: []Holder{session("silent", 100, 200), session("starts after its last report", 301, 300)}}
	l.dropSuperseded()
	if len(l.Holders) != 1 || l.Holders[0].SessionID != "starts after its last report" {
		t.Errorf("only the later session must remain: %+v", l.Holders)
	}
}
