package moneytest

import (
	"slices"
	"testing"
)

// TestDisastersChangeNoRenewal takes each kind of plan through a new epoch, a renewal in isolation, and a rebuild of the
// projections. Each line has changed just before, and has its twin in a region that stays connected.
func TestDisastersChangeNoRenewal(t *testing.T) {
	t.Parallel()
	named := map[string]*lineAction{}
	for _, a := range lineActions() {
		named[a.name] = a
	}
	var pairs []*pair
	for k, kind := range planKinds() {
		for i, names := range [][2]string{{"upgrade", "discount"}, {"downgrade", "add-on"}, {"version", "pause"}} {
			pairs = append(pairs, &pair{
				actions: [2]*lineAction{named[names[0]], named[names[1]]},
				days:    [2]day{august - 2, august - 2},
				kind:    kind,
				origin:  []string{"sold", "backdated", "imported"}[(i+k)%3],
				offer:   []string{"promoted", "grandfathered", "list"}[(i+k)%3],
				payment: []string{"prepaid", "postpaid"}[(i+k)%2],
			})
		}
	}
	pairs = slices.DeleteFunc(pairs, func(p *pair) bool { return p.twinOrigin() != "sold" })
	table := newPairTable(t, pairs)
	table.post("/v1/regions", object{"name": otherRegion})
	table.regions++
	table.connectThroughRelay()
	for _, p := range pairs {
		p.twin = newPairLine(table.world, p, p.id+"twin", "sold")
		p.twin.region = otherRegion
	}
	table.nights = map[day]func(){
		august - 2: func() {
			table.setCut(true)
			table.loseRegion()
			for range 2 { // the first call is a proposal
				table.run("ctl", "region", "release-suspense", "--region", mainRegion, "--epoch", "1", "--reason", "fire")
			}
		},
		august - 1: func() {
			table.setCut(true)
			table.moveTo(august.at(6, 0))
			table.setCut(false)
		},
		august: func() { table.post("/v1/projections/rebuild", object{}) },
	}
	table.check("disasters/")
}
