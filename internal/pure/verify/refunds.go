package verify

import "slices"

// movedFees lets a new home refund a fee that an earlier home has charged. Regions are walked one after the other, so a
// refund beyond its own region's fees is judged when all have been walked.
type movedFees struct {
	feesBefore map[string][]regionFees // by subscription and component
	refunds    []doubtedRefund
}

// regionFees is what a region charged for a component before its account moved away.
type regionFees struct {
	region  string
	charged wide
}

type doubtedRefund struct {
	region, of string
	net        wide // the region's fees less its refunds
	finding    string
}

func (w *walk) doubtRefund(of string, net wide, twice bool, finding string) {
	if twice {
		w.a.v2.fail("%s", finding)
		return
	}
	w.a.refunds = append(w.a.refunds, doubtedRefund{region: w.region.Name, of: of, net: net, finding: finding})
}

func (w *walk) keepMovedFees() {
	if w.a.feesBefore == nil {
		w.a.feesBefore = map[string][]regionFees{}
	}
	slices.Sort(w.left)
	for of, p := range w.periods {
		if _, moved := slices.BinarySearch(w.left, p.account); moved {
			w.a.feesBefore[of] = append(w.a.feesBefore[of], regionFees{w.region.Name, p.gross})
		}
	}
}

func (a *audit) checkRefunds() {
	for _, r := range a.refunds {
		for _, f := range a.feesBefore[r.of] {
			if f.region != r.region {
				r.net = r.net.sum(f.charged)
			}
		}
		if r.net.negative() {
			a.v2.fail("%s", r.finding)
		}
	}
}
