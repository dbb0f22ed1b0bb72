package buckets

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/internal/pure/feed"
)

func budgetOf(credited int64, leases ...Lease) *State {
	account := feed.BudgetAccount("o", "p")
	s := &State{Bucket: Bucket{ID: feed.BudgetBucket("o", "p"), Account: account, Unit: "EUR", Credited: credited}}
	for i, l := range leases {
		l.Bucket, l.Account, l.Unit, l.Region, l.Epoch = s.ID, account, "EUR", string(rune('a'+i)), 1
		s.Leases = append(s.Leases, l)
	}
	return s
}

// By hand, of 1000 in all, the least slice is 1. Each row: what regions have and want, and
// what they have been granted and asked to return after it.
func TestSlices(t *testing.T) {
	for _, c := range []struct {
		name   string
		leases []Lease
		want   string // granted/reclaim to, by region
		told   int
	}{
		{"a quarter of what is unleased for each of two", []Lease{{Totals: Totals{G: 250}, Wanted: 900}, {Totals: Totals{G: 250}}}, "375/0 250/0", 1},
		{"no more than is wanted", []Lease{{Totals: Totals{G: 250}, Wanted: 260}, {Totals: Totals{G: 250}}}, "260/0 250/0", 1},
		{"who has least comes first", []Lease{{Totals: Totals{G: 250}, Wanted: 900}, {Totals: Totals{G: 250, S: 200}, Wanted: 900}}, "343/0 375/0", 2},
		{"nobody wants", []Lease{{Totals: Totals{G: 250}}, {Totals: Totals{G: 250}}}, "250/0 250/0", 0},
		{"nothing is unleased: half of the difference comes back", []Lease{{Totals: Totals{G: 500, S: 490}, Wanted: 900}, {Totals: Totals{G: 500}}}, "500/0 500/245", 1},
		{"no more than is wanted comes back", []Lease{{Totals: Totals{G: 500, S: 490}, Wanted: 520}, {Totals: Totals{G: 500}}}, "500/0 500/20", 1},
		{"both are dry", []Lease{{Totals: Totals{G: 500, S: 500}, Wanted: 900}, {Totals: Totals{G: 500, S: 499}, Wanted: 900}}, "500/0 500/0", 0},
		{"what came back serves who wanted", []Lease{{Totals: Totals{G: 500, S: 490}, Wanted: 520}, {Totals: Totals{G: 500, X: 20}, ReclaimTo: 20}}, "505/0 500/20", 1},
		{"of an ended epoch nothing is asked, and nothing given", []Lease{{Totals: Totals{G: 500, S: 490}, Wanted: 520}, {Totals: Totals{G: 500}, Ended: true, Wanted: 900}}, "500/0 500/0", 0},
	} {
		s := budgetOf(1000, c.leases...)
		out, err := s.Rebalance(0, 1)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for i := range s.Leases {
			got = append(got, fmt.Sprintf("%d/%d", s.Leases[i].Totals.G, s.Leases[i].ReclaimTo))
		}
		if has := strings.Join(got, " "); has != c.want || len(out.Rows) != c.told || len(out.Leases) != c.told {
			t.Errorf("%s: %s with %d told; want %s with %d", c.name, has, len(out.Rows), c.want, c.told)
		}
	}
}

// Regions draw by a policy like the edge's until nothing is left anywhere. Whatever the
// order: never more is given than there is, what is asked comes to an end, and no region
// keeps much while another is dry.
func TestSlicesComeToAnEnd(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		total, n := 1+r.Int64N(5000), 1+r.IntN(5)
		s := budgetOf(total)
		var names []string
		for i := range n {
			names = append(names, string(rune('a'+i)))
			s.Open(names[i], 1)
		}
		if _, err := s.Begin(names); err != nil {
			t.Fatal(err)
		}
		if free, err := s.Unleased(); err != nil || n > 1 && total >= 1000 && free < total/2-int64(n) {
			t.Fatalf("seed %d: of %d are %d unleased after the first slices, %v", seed, total, free, err)
		}
		busy := r.IntN(n) // draws all, the others now and then
		given, refused := int64(0), 0
		for step := 0; refused < 50; step++ {
			if step > 200_000 {
				t.Fatalf("seed %d: it does not end", seed)
			}
			l := &s.Leases[busy]
			if r.IntN(10) == 0 {
				l = &s.Leases[r.IntN(n)]
			}
			if l.Totals.Out() > 0 {
				l.Totals.S++
				given++
				refused = 0
			} else {
				refused++
			}
			if low := s.lowWater(); l.Totals.Out() < low {
				l.Wanted = max(l.Wanted+1, l.Totals.S+l.Totals.X+2*low)
			}
			for rounds := 0; ; rounds++ {
				out, err := s.Slice()
				if err != nil {
					t.Fatal(err)
				}
				if len(out.Rows) == 0 {
					break
				}
				if rounds > 200 {
					t.Fatalf("seed %d: regions pass %d about without end: %+v", seed, total-given, s.Leases)
				}
				for i := range s.Leases {
					o := &s.Leases[i]
					o.Totals.X += max(min(o.ReclaimTo-o.Totals.X, o.Totals.Out()), 0)
				}
			}
		}
		if given > total || given < total-int64(n)*3*s.least() {
			t.Errorf("seed %d: %d of %d were given by %d regions: %+v", seed, given, total, n, s.Leases)
		}
	}
}
