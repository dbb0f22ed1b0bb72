package branches

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/takeover/branches/internal/parity"
	"meridian/internal/takeover/oldreply"
	"meridian/internal/takeover/pack"
)

// maxGroups is how many groups a map's result lists.
const maxGroups = 200

// inBatches calls fn for the readable rows of a table, linesAtOnce at a time.
func inBatches[T pack.Row](ctx context.Context, p *pack.Package, fn func([]T) error) error {
	var rows []T
	err := each(ctx, p, func(row T, bad *pack.RowError) (err error) {
		if bad == nil {
			rows = append(rows, row)
		}
		if len(rows) == linesAtOnce {
			err, rows = fn(rows), rows[:0]
		}
		return err
	})
	if err != nil || len(rows) == 0 {
		return err
	}
	return fn(rows)
}

// mapPackage lists what people have to decide: plans, duplicates and login collisions.
func (w *worker) mapPackage(ctx context.Context) error {
	plans, err := w.readPlans(ctx)
	if err != nil {
		return err
	}
	past, err := w.readPast(ctx)
	if err != nil {
		return err
	}
	result, groups, closed := &w.run.Result, map[string]int64{}, map[string]bool{}
	postpaid, held := map[string]bool{}, holdings{}
	if err := each(ctx, w.pack, func(a pack.Account, _ *pack.RowError) error {
		if result.count("accounts", 1); a.Group != "" && (len(groups) < maxGroups || groups[a.Group] > 0) {
			groups[a.Group]++
		}
		if isPostpaid(&a) {
			postpaid[strings.Clone(a.ID)] = true
		}
		if isClosed(&a, w.pack) {
			closed[strings.Clone(a.ID)] = true
		}
		return nil
	}); err != nil {
		return err
	}
	result.Notes = nil
	if err := w.readSpellings(ctx); err != nil {
		return err
	}
	others, err := w.readOtherPackages(ctx)
	if err != nil {
		return err
	}
	if err := w.mapNumbers(ctx, past, others); err != nil {
		return err
	}
	byMAC := false
	common, ordered := map[*Plan]*parity.Common{}, orderedPlans{}
	if err := inBatches(ctx, w.pack, func(rows []pack.Subscription) error {
		rows = slices.DeleteFunc(rows, func(sub pack.Subscription) bool { return statusOf(&sub) == statusClosed || closed[sub.Account] })
		result.count("subscriptions", len(rows))
		for i := range rows {
			if p := plans.of(&rows[i]); p != nil {
				account := strings.Clone(rows[i].Account)
				held[account] = append(held[account], p)
				p.Prepaid = p.Prepaid || p.NetPrice && !postpaid[account]
				if p.Subscriptions++; common[p] == nil {
					common[p] = &parity.Common{}
				}
				common[p].Add(oldreply.Templates(rows[i].Reply, p.DownKbps, p.UpKbps), statusOf(&rows[i]) == "blocked")
				if next := plans.next(&rows[i]); next != nil {
					held[account] = append(held[account], next)
					ordered.add(next, p, &rows[i], postpaid[account])
				}
			}
		}
		rows = slices.DeleteFunc(rows, func(sub pack.Subscription) bool { return past.moved[sub.Account] != "" })
		byMAC = byMAC || slices.ContainsFunc(rows, func(sub pack.Subscription) bool { return logsInByMAC(&sub) })
		return w.findCollisions(ctx, rows, others)
	}); err != nil {
		return err
	}
	held.noteAddOns()
	if err := w.fitWays(ctx, plans.list); err != nil {
		return err
	}
	for _, p := range plans.list {
		p.Attributes, p.Shaped = cmp.Or(common[p], ordered[p]).String(), p.SpeedUnknown && common[p].Shaped()
		if err := w.emit(ctx, line{list: planList, key: p.Key, value: p}); err != nil {
			return err
		}
	}
	result.count(planList, len(plans.list))
	result.NoMoney = w.pack.Branch.NoMoney
	if byMAC {
		if err := w.proposeMACRule(ctx); err != nil {
			return err
		}
	}
	err = w.findDuplicates(ctx, past)
	result.Groups, result.Passed, result.Notes = groups, true, slices.Concat(w.pack.Warnings(), result.Notes)
	return err
}

// findDuplicates pairs each customer with at most one other: a stored one, or else an earlier one of the package.
func (w *worker) findDuplicates(ctx context.Context, past *past) error {
	earlier, ours := newSeenCustomers(), map[string]bool{}
	for _, id := range past.owners {
		ours[id] = true
	}
	return inBatches(ctx, w.pack, func(rows []pack.Customer) error {
		people := db.Column(rows, func(c pack.Customer) records.Person {
			personal, _ := records.ReadPersonal(c.Phone, c.Email, c.Address, c.Document, c.TaxID) // a dry run lists the faults
			return records.Person{ID: c.ID, Name: c.Name, Personal: personal}
		})
		stored, err := store.Read(ctx, w.DB, "branches.duplicates", func(ctx context.Context, tx store.Tx) (map[string][]records.Match, error) {
			return w.customers.Matches(ctx, tx, slices.DeleteFunc(slices.Clone(people), func(p records.Person) bool { return past.owners[p.ID] != "" }))
		})
		if err != nil {
			return err
		}
		var lines []line
		for _, p := range people {
			d, kind := Duplicate{Customer: p.ID, Name: p.Name}, "customer"
			if found := slices.DeleteFunc(slices.Clone(stored[p.ID]), func(m records.Match) bool { return ours[m.ID] }); len(found) > 0 {
				d.Other, d.OtherName, d.MatchedBy, d.Existing, kind = found[0].ID, found[0].Name, found[0].By, true, "stored"
			}
			if other := earlier.add(&p); d.Other == "" {
				d.Other, d.OtherName, d.MatchedBy = other.ID, other.Name, other.By
			}
			if d.Other != "" {
				d.Key = digest(d.Customer, d.Other, d.Existing)
				lines = append(lines, line{list: duplicateList, key: d.Key, subjects: subject("customer", p.ID) + subject(kind, d.Other), value: d})
			}
		}
		w.run.Result.count(duplicateList, len(lines))
		return w.emit(ctx, lines...)
	})
}

func (s *service) listDuplicates(ctx context.Context, c *call, in pageRequest) (api.List[Duplicate], error) {
	out, err := readLines[Duplicate](ctx, s, c.tx, c.branch.latest(KindMap).list(duplicateList), "", "", in.Page)
	if err != nil {
		return out, err
	}
	decided, err := readDecisions(ctx, c.tx, in.Branch, duplicateList)
	for i := range out.Items {
		d := &out.Items[i]
		if d.Decision = decided[d.Key].Value; d.Existing && c.User.Limited() { // they may be of another region
			d.Other, d.OtherName = "", ""
		}
	}
	return out, err
}

func (s *service) decideDuplicates(ctx context.Context, c *call, in DecideRequest) (Decided, error) {
	return s.decide(ctx, c, KindMap, duplicateList, "keys", in.Keys, in.Decision)
}

func (s *service) listCollisions(ctx context.Context, c *call, in pageRequest) (api.List[Collision], error) {
	return readLines[Collision](ctx, s, c.tx, c.branch.latest(KindMap).list(collisionList), "", "", in.Page)
}
