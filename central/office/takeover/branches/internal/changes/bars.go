package changes

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/web"
)

// Barred lists a branch's accounts that have a bar, or will have one.
func Barred(ctx context.Context, tx store.Tx, branch, after string, limit int) ([]string, error) {
	return db.Values[string](ctx, tx, "list barred accounts", `SELECT b.account FROM branch_accounts AS b
		WHERE b.branch = $1 AND b.account > $2 AND NOT b.rolled_back AND EXISTS (
			SELECT 1 FROM published.subscriptions AS s WHERE s.account = b.account AND NOT s.terminated AND (s.barred OR EXISTS (
				SELECT 1 FROM published.orders AS o WHERE o.subscription = s.id AND o.action = 'bar' AND o.status = 'open')))
		ORDER BY b.account LIMIT $3`, branch, after, limit)
}

// Bars returns the bars that releases up to 0.4.0 made of pauses and ends. paused says how many of an account's
// services were paused when it moved.
func (s Service) Bars(ctx context.Context, tx store.Tx, branch string, accounts []string, paused func(account, source string) int) (out []Item, _ error) {
	records, err := s.load(ctx, tx, branch, accounts)
	if err != nil {
		return nil, err
	}
	for _, id := range accounts {
		r := cmp.Or(records[id], &record{})
		a, err := s.readAccount(ctx, tx, id, r.Zone)
		if err != nil {
			return nil, err
		}
		out = append(out, a.bars(r, paused(id, a.Source))...)
	}
	return out, nil
}

// bars leaves a service to the list of changes if a later extract says something else about it.
func (a *account) bars(r *record, paused int) (out []Item) {
	moved := 0
	for i := range a.services {
		sub := &a.services[i]
		l := a.running[sub.ID]
		if mayHaveMovedBarred := l == nil || l.Barred || l.barOrdered; sub.CutOver != 0 && mayHaveMovedBarred {
			moved++
		}
	}
	for _, id := range slices.Sorted(maps.Keys(a.running)) {
		l, status, end := a.running[id], r.find(id, Status), r.find(id, End)
		endedBeforeMove := l.Barred && !l.barOrdered && r.ended(id, a.day(l.CutOver))
		switch {
		case l.CutOver == 0, l.end.At != 0, end.Was != nil && !endedBeforeMove:
		case l.endBar != 0, endedBeforeMove:
			last := Value{Text: cmp.Or(a.day(l.endBar), end.Now.Text)}
			x := a.newItem(&entry{Fact: Fact{Kind: End, Service: id, Now: last, Closed: end.Closed}})
			a.planEnd(&x)
			x.What = web.Mark("the bar stands for the end of the service")
			out = append(out, x)
		case !l.Barred, l.statusOrdered:
		case status.Now.on(a.today).Text == Paused, status.Kind == "" && paused > 0:
			x := a.newItem(&entry{Fact: Fact{Kind: Status, Service: id, Now: Value{Text: Paused, Until: status.Now.Until}}})
			x.planStatus(Value{Text: Blocked})
			x.What = web.Mark("the bar stands for a pause")
			if status.Kind == "" && paused < moved {
				x.ByHand = web.Mark("only some of the account's bars are pauses, so do a dry run with a new extract")
			}
			out = append(out, x)
		}
	}
	return out
}
