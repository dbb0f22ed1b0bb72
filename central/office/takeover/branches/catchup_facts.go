package branches

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/takeover/branches/internal/changes"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// closedRow is what is kept of a moved account's subscription, because its unit lacks the closed ones.
type closedRow struct {
	pack.Origin
	endsAt time.Time
}

// readClosed finds the rows of moved accounts' subscriptions, by old account and subscription.
func (l *loader) readClosed(ctx context.Context) error {
	if l.closedRows != nil || len(l.past.moved) == 0 {
		return nil
	}
	l.closedRows = map[[2]string]closedRow{}
	return each(ctx, l.pack, func(sub pack.Subscription, _ *pack.RowError) error {
		if l.past.moved[sub.Account] != "" {
			sub.Source = strings.Clone(sub.Source)
			l.closedRows[[2]string{strings.Clone(sub.Account), strings.Clone(sub.ID)}] = closedRow{sub.Origin, sub.EndsAt}
		}
		return nil
	})
}

func (l *loader) extractedAt() time.Time { return l.pack.Branch.ExtractedAt.In(l.pack.Location()) }

// statementOf returns what the extract says about an account. It says nothing if one of its rows cannot be read.
func (l *loader) statementOf(u *unit, links []link) changes.Statement {
	out := changes.Statement{Account: u.target.ID}
	unreadable := func(p Problem) bool {
		return p.Severity == Error && strings.HasPrefix(p.Message, "the row cannot be read")
	}
	if slices.ContainsFunc(u.problems, unreadable) {
		return out
	}
	add := func(o pack.Origin, service string, facts ...changes.Fact) {
		for _, f := range facts {
			if f.Service = service; o.File != "" {
				f.Row = rowName(o)
			}
			out.Facts = append(out.Facts, f)
		}
	}
	links = slices.Clone(links)
	for i := range u.extracted {
		sub := &u.extracted[i]
		if k := slices.IndexFunc(links, func(k link) bool { return k.Source == sub.ID }); k >= 0 {
			add(sub.Origin, links[k].ID, l.serviceFacts(u, sub)...)
			links = slices.Delete(links, k, k+1)
		} else if sub.EndsAt.IsZero() || sub.EndsAt.After(l.extractedAt()) {
			name := l.changes().Fingerprint(u.target.ID, cmp.Or(sub.Login, l.mappedPlan(sub)))
			add(sub.Origin, sub.ID, changes.Fact{Kind: changes.NewService, Now: name})
		}
	}
	for _, k := range links {
		row, found := l.closedRows[[2]string{u.ID, k.Source}]
		end := changes.Fact{Kind: changes.End, Now: l.lastDay(row.endsAt, u.ClosedAt), Closed: true}
		end.Missing = u.File == "" || !found && !isClosed(&u.Account, l.pack)
		if end.Now.Text == "" {
			end.Now, end.Undated = l.lastDay(l.extractedAt()), true
		}
		add(cmp.Or(row.Origin, u.Origin), k.ID, end)
	}
	if len(u.extracted) > 0 {
		add(u.Origin, "", changes.Fact{Kind: changes.Credit, Now: creditValue(&u.Account)},
			changes.Fact{Kind: changes.DaysToPay, Now: changes.Value{Text: strings.TrimSpace(u.DaysToPay)}},
			changes.Fact{Kind: changes.Cashback, Now: changes.Value{Text: changes.DiscountText(u.cashback(), 0)}})
	}
	if u.File != "" {
		serials := slices.Sorted(slices.Values(u.serials()))
		add(u.Origin, "", changes.Fact{Kind: changes.Equipment, Now: changes.Value{Text: strings.Join(serials, " ")}})
	}
	if len(u.people) == 1 {
		c := &u.people[0]
		add(c.Origin, "", changes.Fact{Kind: changes.Language, Now: changes.Value{Text: languageTag(c.Language)}})
		personal, _ := records.ReadPersonal(c.Phone, c.Email, c.Address, "", "") // a wave leaves bad values out too
		add(c.Origin, "", l.changes().OfPerson(u.target.ID, oneLine(cmp.Or(c.Name, c.ID), maxText), &personal)...)
	}
	return out
}

// lastDay returns the day before the earliest of some exclusive ends.
func (l *loader) lastDay(ends ...time.Time) changes.Value {
	if ends = slices.DeleteFunc(ends, time.Time.IsZero); len(ends) == 0 {
		return changes.Value{}
	}
	return changes.Value{Text: changes.Day(slices.MinFunc(ends, time.Time.Compare).Add(-time.Second), l.extractedAt())}
}

func (l *loader) mappedPlan(sub *oldSubscription) string {
	if o := l.offeringOf[sub.Key]; o != nil {
		return o.ID
	}
	return sub.Key
}

// nextPlanFact is empty for a next plan with the offering of the present one.
func (l *loader) nextPlanFact(sub *oldSubscription) changes.Fact {
	f := changes.Fact{Kind: changes.NextPlan}
	if sub.Next == nil || sub.Next.Key == "" {
		return f
	}
	f.PlanKey = sub.Next.Key
	if offering := l.mappedPlan(&oldSubscription{Key: f.PlanKey}); offering != l.mappedPlan(sub) {
		f.Now = changes.Value{Text: offering, Until: changes.Day(sub.Next.From, l.extractedAt())}
	}
	return f
}

func creditValue(a *pack.Account) changes.Value {
	switch {
	case !a.Postpaid && (!a.CreditUntil.IsZero() || !a.Unlimited && a.CreditLimit == 0):
		return changes.Value{}
	case a.Unlimited || a.CreditLimit == 0:
		return changes.Value{Text: changes.Unlimited}
	}
	return changes.Value{Text: a.CreditLimit.String()}
}

func (l *loader) serviceFacts(u *unit, sub *oldSubscription) []changes.Fact {
	at := l.extractedAt()
	var status, discount changes.Value
	switch statusOf(&sub.Subscription) { // a suspension for debt is Meridian's to decide
	case changes.Blocked:
		status.Text = changes.Blocked
	case changes.Paused:
		status = changes.Value{Text: changes.Paused, Until: changes.Day(sub.PausedUntil, at)}
	}
	percent, _ := sheet.ParsePercent(strings.TrimSuffix(sub.DiscountPercent, "%") + "%") // zero without one
	if discount.Text = changes.DiscountText(tariff.Percent(percent), sub.DiscountAmount); discount.Text != "" {
		discount.Until = changes.Day(sub.DiscountUntil, at)
	}
	end := l.lastDay(sub.EndsAt, u.ClosedAt)
	if sub.Free && sub.EndsAt.Equal(sub.PaidUntil) { // an expiry that each payment moves is no notice
		end = l.lastDay(u.ClosedAt)
	}
	hashed := sub.Password == "" || !strings.EqualFold(cmp.Or(sub.PasswordType, "clear"), "clear")
	return []changes.Fact{
		{Kind: changes.End, Now: end},
		{Kind: changes.Plan, Now: changes.Value{Text: l.mappedPlan(sub)}, PlanKey: sub.Key},
		l.nextPlanFact(sub),
		{Kind: changes.Status, Now: status},
		{Kind: changes.Discount, Now: discount},
		{Kind: changes.Term, Now: changes.Value{Until: changes.Day(sub.TermUntil, at)}},
		{Kind: changes.Password, Now: l.changes().Fingerprint(u.target.ID, sub.Password), Hashed: hashed},
		{Kind: changes.IPAddress, Now: l.changes().Fingerprint(u.target.ID, sub.Address)},
	}
}

// rememberFacts stores what the extract says about accounts that move now.
func (l *loader) rememberFacts(ctx context.Context, tx store.Tx, units []unit) error {
	said := db.Column(units, func(u unit) changes.Statement { return l.statementOf(&u, u.links()) })
	return l.changes().Remember(ctx, tx, l.branch.ID, l.extractedAt(), said)
}

// compareFacts lists the open changes of moved accounts as problems.
func (l *loader) compareFacts(ctx context.Context, tx store.Tx, r *Run, units []unit) (lines []line, _ error) {
	ids := targets(units)
	moved, err := db.Rows[movedAccount](ctx, tx, "read moved accounts", `SELECT `+movedColumns+` FROM branch_accounts AS b
		WHERE account = ANY($1::TEXT[]) AND as_of <= $2 AND $3 <> (SELECT c.name FROM published.accounts AS a
			JOIN published.customers AS c ON c.id = a.customer WHERE a.id = b.account)
		ORDER BY account`, ids, l.pack.Branch.ExtractedAt, records.ErasedName)
	if err != nil {
		return nil, err
	}
	said := make([]changes.Statement, len(moved))
	for i := range moved {
		links, err := moved[i].links()
		if err != nil {
			return nil, err
		}
		said[i] = l.statementOf(&units[slices.Index(ids, moved[i].Account)], links)
	}
	open, err := l.changes().Compare(ctx, tx, l.branch.ID, l.extractedAt(), said)
	for i := range open {
		c := open[i].View()
		p := Problem{Severity: Warning, Row: open[i].Row, Account: c.Source, Message: c.Message, Remedy: c.Remedy}
		if c.Value != "" && c.Kind != changes.Status {
			p.Message += ": " + c.Value
		}
		r.Result.count(counter(Warning), 1)
		r.Result.count(changes.Count, 1)
		lines = append(lines, p.line())
	}
	return lines, err
}

// compareVanished goes through the moved accounts that the package lacks. Their positions follow the package's.
func (l *loader) compareVanished(ctx context.Context) error {
	const atOnce = 100
	gone := slices.DeleteFunc(slices.Sorted(maps.Keys(l.past.moved)), func(id string) bool {
		_, has := l.positions[id]
		return has
	})
	for from := max(int(l.run.nextAccount)-len(l.chosen), 0); from < len(gone); from += atOnce {
		units := db.Column(gone[from:min(from+atOnce, len(gone))], func(id string) (u unit) {
			u.ID, u.target.ID = id, l.past.moved[id]
			return u
		})
		if err := l.commit(ctx, func(ctx context.Context, tx store.Tx, r *Run) error {
			lines, err := l.compareFacts(ctx, tx, r, units)
			if err != nil {
				return err
			}
			r.nextAccount = int64(len(l.chosen) + from + len(units))
			return l.insertLines(ctx, tx, r, lines)
		}); err != nil {
			return err
		}
	}
	return nil
}
