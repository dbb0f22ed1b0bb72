package bench

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
)

// Who does what, as one customer in so many. The others pay a calendar fee and stay online.
const (
	meteredOneIn  = 40  // pays by the gigabyte, and has sessions; all others pay a monthly fee
	payerOneIn    = 20  // makes a payment, and is then moved to a dearer plan
	postpaidOneIn = 200 // has a credit limit, and leaves the invoice open
	debtorOneIn   = 50  // is imported with a debt, and so cannot pay the fee
	spentOneIn    = 20  // is imported with just enough for the fee

	sessionsEach = 6 // of a metered line; all are of today, because usage from before the import is not charged
	scaleClients = 32
	scaleNAS     = 64 // accounting requests in flight
)

// The remainders of a customer's place that make them one of these. No customer is two.
const (
	meteredAt  = 0
	payerAt    = 1
	postpaidAt = 2
	debtorAt   = 3
	spentAt    = 4
)

// scaleCustomer has ids that contain the region's name, as package multiply needs them.
type scaleCustomer struct {
	resident
	account, subscription string
}

// The customers are dealt out to the regions. Their place in the region decides what they do, so all regions are alike.
func (g *growth) regionOf(n int) int { return n % len(g.regions) }
func (g *growth) place(n int) int    { return n / len(g.regions) }

func (g *growth) customer(n int) scaleCustomer {
	id := fmt.Sprintf("%07d-%s", g.place(n), regionName(g.regionOf(n)))
	r := residentOf(g.scripts, g.place(n)*maxRegions+g.regionOf(n))
	r.id, r.login = "c"+id, "u"+id
	return scaleCustomer{r, "a" + id, "s" + id}
}

// group selects customers by their number.
type group func(n int) bool

func (g *growth) oneIn(size, remainder int) group {
	return func(n int) bool { return g.place(n)%size == remainder }
}

func (g *growth) isMetered(n int) bool { return g.place(n)%meteredOneIn == meteredAt }
func (g *growth) isDebtor(n int) bool  { return g.place(n)%debtorOneIn == debtorAt }
func (g *growth) paysFee(n int) bool   { return !g.isMetered(n) && !g.isDebtor(n) }

// imported leaves out the customers with a history.
func (g *growth) imported(of group) group { return func(n int) bool { return n >= g.aged && of(n) } }

func (g *growth) members(of group) (list []int) {
	for n := range g.size {
		if of(n) {
			list = append(list, n)
		}
	}
	return list
}

// each calls do for a group's customers, from some clients at once. It returns their count.
func (g *growth) each(ctx context.Context, clients int, of group, do func(n int) error) (int, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	list := g.members(of)
	var next atomic.Int64
	var wg sync.WaitGroup
	for range clients {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < len(list) && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				if err := do(list[i]); err != nil {
					stop(err)
				}
			}
		})
	}
	wg.Wait()
	return len(list), context.Cause(ctx)
}
