package moneytest

import (
	"fmt"
	"strings"
	"testing"
)

// volumePlans charge 0.20 for a megabyte. A pack of 80 MB costs 5.00.
func volumePlans() string {
	plan := func(id string, size int, data, allowances string) string {
		return speedPlan(id, 10*size, fmt.Sprintf("%d.00, %s, cancel: unused", 31*size, calendarMonth),
			"reservation: {quota: 1MB, ttl: 180s}\n"+
				"usage: [{name: data, tax: STD, unit: bytes, "+data+"rates: [{price: 0.20 per MB}]}, "+
				"{name: pack, tax: STD, unit: events, rates: [{price: 5.00}]}]\n"+
				"allowances: ["+allowances+"{name: bought, unit: bytes, amount: 80MB, sold_by: pack, valid_for: 40 days}]\n")
	}
	sized := func(id string, size int) string {
		const included = "{name: included, unit: bytes, amount: %dMB, every: month, anchor: calendar}, "
		return plan(id, size, "", fmt.Sprintf(included, 310*size))
	}
	return strings.Join([]string{
		sized("small", 1), sized("medium", 2), sized("large", 3),
		plan("capped", 1, "counted: period, max_period: 25.00, ", ""),
		plan("least", 1, "counted: period, min_period: 15.50, ", ""),
		plan("bare", 1, "", ""),
		plan("plain", 2, "", ""),
		plan("family", 1, "", "{name: group, unit: bytes, amount: 310MB, every: month, anchor: calendar, shared: {pool: all}}, "),
	}, "---\n")
}

// Each prepaid customer is sold a plan on 3 July, and uses data before a mistake and after its correction.
func TestACorrectedServiceKeepsItsVolumeAndItsCard(t *testing.T) {
	t.Parallel()
	w := newFeeWorld(t, correctedSale.at(10, 0))
	w.post("/v1/offerings", volumePlans())
	undo := func(mistake string) object { return object{"mistake": mistake, "undo": true} }
	plan := func(mistake, id string) object { return object{"mistake": mistake, "offering": id} }
	const sale, change, end = "sale", "plan_change", "termination"
	upgrade, leave := changesTo("large", ""), ends("")
	cases := []struct {
		id, sold      string
		pack          bool
		before, after uint32 // megabytes
		wrong         func(*slipLine)
		correction    object
		daysLater     day
		cost          string // of July
	}{
		{"ended", "small", false, 200, 200, leave, undo(end), 0, "47.00"},    // 29.00, and 90 MB
		{"closed", "small", false, 200, 200, leave, undo(end), 3, "45.00"},   // two days are lost
		{"ended-pack", "small", true, 350, 50, leave, undo(end), 3, "34.00"}, // 27.00, the pack, and 10 MB
		{"pool-ended", "family", false, 200, 200, leave, undo(end), 0, "47.00"},
		{"pool-closed", "family", false, 200, 200, leave, undo(end), 3, "45.00"},
		{"dropped", "small", false, 200, 200, changesTo("plain", ""), undo(change), 3, "47.00"},
		{"changed", "small", false, 200, 200, upgrade, undo(change), 3, "47.00"},
		{"changed-pack", "small", true, 350, 50, upgrade, undo(change), 0, "36.00"},
		{"lowered", "large", false, 200, 750, changesTo("small", "now"), undo(change), 3, "91.00"}, // 87.00, and 20 MB
		{"other", "small", false, 50, 500, upgrade, plan(change, "medium"), 3, "56.00"},            // 50.00, and 30 beyond 520 MB
		{"sold", "large", false, 200, 200, nil, plan(sale, "small"), 3, "47.00"},
		{"cap", "capped", false, 100, 100, leave, undo(end), 3, "52.00"},          // 27.00, and one cap
		{"minimum", "least", false, 40, 0, leave, undo(end), 3, "40.50"},          // 27 days of the fee and of the minimum
		{"uncounted", "bare", false, 40, 0, nil, plan(sale, "least"), 0, "47.50"}, // 29.00, 8.00, and 21 days of the minimum
		{"joined", "bare", false, 0, 0, upgrade, undo(change), 3, "38.00"},        // 18 days of the minimum of its second plan
	}
	lines := make([]*slipLine, len(cases))
	each := func(do func(i int, l *slipLine)) {
		for i, l := range lines {
			do(i, l)
			w.must(l.err)
		}
		w.moveTo(w.now.Add(stepLasts))
	}
	for i, c := range cases {
		lines[i] = &slipLine{client: w.client(), id: c.id}
	}
	each(func(i int, l *slipLine) {
		l.join(false)
		l.sell(cases[i].sold, "")
		l.post("/v1/accounts/"+l.id+"/test-card", object{"outcome": "approve"}, nil)
	})
	w.moveTo(mistakeDay.at(9, 0))
	each(func(i int, l *slipLine) {
		if node := w.node(mainRegion); cases[i].pack {
			node.post("/v1/events", object{"id": l.id, "subscription": l.service, "at": w.now, "usage": "pack"}, nil)
			w.must(node.err)
		}
		if l.id == "joined" {
			changesTo("least", "now")(l)
		}
		w.session(l.id, w.now, cases[i].before*megabyte)
	})
	w.moveTo(mistakeDay.at(12, 0))
	each(func(i int, l *slipLine) {
		if cases[i].wrong != nil {
			cases[i].wrong(l)
		}
	})
	if lines[0].hasCard() {
		t.Error("a customer without services still has a saved card")
	}
	var kept struct {
		Card *struct{} `json:"ended_card"`
	}
	if lines[0].get("/v1/accounts/ended/card-payments", &kept); kept.Card == nil {
		t.Error("the account does not show the token that is kept")
	}
	for _, later := range []day{0, 3} {
		w.moveTo((mistakeDay + later).at(15, 0))
		each(func(i int, l *slipLine) {
			if request := cases[i].correction; cases[i].daysLater == later {
				request["reason"] = "a slip"
				l.post("/v1/subscriptions/"+l.service+"/correction", request, nil)
			}
		})
	}
	w.moveTo((mistakeDay + 9).at(12, 0))
	each(func(i int, l *slipLine) { w.session(l.id, w.now, cases[i].after*megabyte) })
	w.moveTo((august + 3).at(12, 0))
	each(func(i int, l *slipLine) {
		if july := l.cost() - l.running()[0].NextFee; july.String() != cases[i].cost {
			t.Errorf("%s: July has cost %s, want %s", l.id, july, cases[i].cost)
		}
		if !l.hasCard() {
			t.Errorf("%s has lost the saved card", l.id)
		}
	})
	w.wantNoWrongFees()
	w.verify()
}

// The plan is free, and has a pool of 10.00 a month.
func TestACustomerWhoComesBackHasThePoolAgain(t *testing.T) {
	t.Parallel()
	w := newFeeWorld(t, correctedSale.at(10, 0))
	w.post("/v1/offerings", speedPlan("family", 10, "0.00, "+calendarMonth,
		"usage: [{name: extra, tax: STD, unit: events, rates: [{price: 0.50}]}]\n"+
			"allowances: [{name: group, unit: money, amount: 10, every: month, anchor: calendar, shared: {pool: all}}]\n"))
	l := &slipLine{client: w.client(), id: "back"}
	l.join(false)
	w.moveTo(correctedSale.at(11, 0))
	before := l.balance(l.id)
	l.sell("family", "")
	w.moveTo(mistakeDay.at(12, 0))
	ends("")(l)
	w.moveTo((mistakeDay + 3).at(12, 0))
	l.connect("family", "again", "")
	for _, on := range []day{mistakeDay + 8, august + 5} {
		w.moveTo(on.at(12, 0))
		if pool := l.balance(l.id) - before; pool.String() != "10.00" {
			t.Errorf("on %s the pool has %s, want 10.00", on, pool)
		}
	}
	w.must(l.err)
	w.verify()
}

func (l *slipLine) hasCard() bool {
	var cards struct {
		Saved *struct{} `json:"saved_card"`
	}
	l.get("/v1/accounts/"+l.id+"/card-payments", &cards)
	return cards.Saved != nil
}
