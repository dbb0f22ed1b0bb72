package offerings

import (
	"fmt"
	"slices"
	"time"

	"meridian/central/core/statements/usage"
	"meridian/central/office/customers/whatif"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

// subscriber is a subscription in a preview's sample.
type subscriber struct {
	whatif.Subscriber
	Joined int64 // when it got the plan, Unix microseconds
}

// member is a subscriber and what the month comes to for them.
type member struct {
	subscriber
	firstFee, firstFeeInMonth int64 // starts of the periods that these fees were for, Unix seconds; 0 without one

	charged, replayed, drafted  money.Amount
	active, reproduced, unrated bool
}

// replayer prices one month of real usage by the subscribers' own plan and by a draft.
type replayer struct {
	plan        []tariff.Offering // all versions
	draft       tariff.Offering
	tables      map[string]*rating.Prefixes
	from, until time.Time
}

// warmUp is where the replay of usage starts, so that an allowance whose period began before the month is partly used.
func (r *replayer) warmUp() time.Time { return r.from.AddDate(0, 0, -32) }

// history is an account's usage as the plan and as the draft meter it.
type history struct{ byPlan, byDraft []whatif.Use }

func (h *history) size() int { return len(h.byPlan) + len(h.byDraft) }

// A guess says when a subscriber's billing periods began; 0 means that it does not apply. Periods move when a fee is
// not paid, and imported subscriptions bring their own.
type guess struct {
	start    func(*member) int64
	standing bool // start is not the activation, so charges and promotions for new subscribers are over
}

func (r *replayer) guesses() []guess {
	return []guess{
		{start: func(m *member) int64 {
			if m.firstFee != 0 && m.Joined >= r.warmUp().UnixMicro() {
				return m.firstFee
			}
			return m.Joined / 1e6
		}},
		{start: func(m *member) int64 { return m.firstFee }, standing: true},
		{start: func(m *member) int64 { return m.firstFeeInMonth }, standing: true},
	}
}

// price fills in what the month comes to for the members of one account. The draft is tried under the first guess by
// which the member's own plan gives the real charges within 1 %. The tolerance covers usage that spans a renewal,
// which a region and the replay split differently.
func (r *replayer) price(members []*member, h *history) error {
	for _, g := range r.guesses() {
		open := slices.DeleteFunc(slices.Clone(members), func(m *member) bool { return m.reproduced || g.start(m) == 0 })
		if len(open) == 0 {
			continue
		}
		own, err := r.replay(r.plan, members, g, h.byPlan)
		if err != nil {
			return err
		}
		drafted, err := r.replay(r.backdated(), members, g, h.byDraft)
		if err != nil {
			return err
		}
		for _, m := range open {
			was, would := own[m.ID], drafted[m.ID]
			if miss := was.rated - m.charged; was.failed || max(miss, -miss) > max(m.charged, -m.charged)/100 {
				continue
			}
			m.charged -= was.rated - was.net // what an allowance of money has paid
			m.reproduced, m.unrated, m.replayed, m.drafted = true, m.unrated || would.failed, was.net, would.net
			if m.drafted == m.replayed { // the draft changes nothing for them
				m.drafted = m.charged
			}
		}
	}
	return nil
}

// backdated returns the draft as if it, and its promotions that start after the month, had always been in force.
func (r *replayer) backdated() []tariff.Offering {
	draft := r.draft
	draft.ValidFrom, draft.ValidUntil = 0, 0
	list, _ := trial.Backdated([]tariff.Offering{draft}, []trial.Event{{Start: r.until.Add(-time.Second).Format(time.RFC3339)}})
	return list
}

// read sums what the members were charged by the plan in the month, and collects their usage.
func (r *replayer) read(members []*member, entries []*journal.Entry) (h history, err error) {
	byID := map[string]*member{}
	for _, m := range members {
		byID[m.ID] = m
	}
	for i := 0; i < len(entries) && h.size() <= maxAccountEvents; i++ {
		e := entries[i]
		if byID[e.Subscription] == nil {
			continue
		}
		m, inMonth := byID[e.Subscription], e.At >= r.from.UnixMicro()
		switch {
		case e.Kind.Fee() && (e.Offering == r.plan[0].ID || e.Offering == ""):
			m.noteFee(e, inMonth)
		//nolint:gosec // versions are uint32
		case e.Kind == journal.KindUsage && e.Usage.Offering == r.plan[0].ID &&
			e.Usage.OfferingVersion-1 < uint32(len(r.plan)):
			if err := r.noteUsage(&h, m, e, inMonth); err != nil {
				return h, err
			}
		}
	}
	return h, nil
}

func (m *member) noteFee(e *journal.Entry, inMonth bool) {
	if start, err := journal.PeriodOf(e.Ref); err == nil && e.Kind == journal.KindRecurring {
		if m.firstFee == 0 {
			m.firstFee = start
		}
		if m.firstFeeInMonth == 0 && inMonth {
			m.firstFeeInMonth = start
		}
	}
	switch {
	case !inMonth:
	case e.Kind == journal.KindCredit:
		m.charged, m.active = m.charged-money.Amount(e.Amount), true
	default:
		m.charged, m.active = m.charged+money.Amount(e.Amount), true
	}
}

func (r *replayer) noteUsage(h *history, m *member, e *journal.Entry, inMonth bool) error {
	rated := &r.plan[e.Usage.OfferingVersion-1]
	own := usage.Events(rated, e)
	drafted, ok := usage.EventsAs(&r.draft, rated, e)
	if inMonth {
		m.active, m.unrated = true, m.unrated || !ok
		for i := range own {
			amount, err := money.Parse(own[i].Charged)
			if err != nil {
				return fmt.Errorf("the charge of entry %s/%d/%d: %w", e.Region, e.Epoch, e.Seq, err)
			}
			m.charged += amount
		}
	}
	h.byPlan, h.byDraft = appendUses(h.byPlan, own, inMonth), appendUses(h.byDraft, drafted, inMonth)
	return nil
}

func appendUses(to []whatif.Use, events []usage.Event, inMonth bool) []whatif.Use {
	for _, u := range whatif.Recorded(events) {
		u.WarmUp = !inMonth
		to = append(to, u)
	}
	return to
}

// monthCost adds up a member's charges in the month.
type monthCost struct {
	rated, net money.Amount // see whatif.Charge
	failed     bool         // something has no price
}

// replay returns what versions of one offering charge each member in the month.
func (r *replayer) replay(versions []tariff.Offering, members []*member, g guess, used []whatif.Use) (map[string]monthCost, error) {
	if g.standing {
		versions = trial.Standing(versions)
	}
	plan, err := whatif.New(&versions[len(versions)-1], versions, r.tables)
	if err != nil {
		return nil, fmt.Errorf("prepare the preview: %w", err)
	}
	story := g.apply(members, used)
	story.Last = r.until.Add(-time.Second)
	costs := map[string]monthCost{}
	for c, err := range plan.Price(story) {
		dueOutside := c.Kind != "" && (c.At.Before(r.from) || !c.At.Before(r.until))
		if c.WarmUp || dueOutside {
			continue
		}
		sum := costs[c.Subscription]
		rated, overflow := money.Add(sum.rated, c.Rated)
		costs[c.Subscription] = monthCost{rated, sum.net + c.Net, sum.failed || err != nil || overflow != nil}
	}
	return costs, nil
}

// apply returns the members to whom the guess applies, and their usage from then on.
func (g guess) apply(members []*member, used []whatif.Use) (story whatif.Story) {
	starts := map[string]time.Time{}
	for _, m := range members {
		if start := g.start(m); start != 0 {
			s := m.Subscriber
			s.Start = time.Unix(start, 0)
			starts[m.ID], story.Subscribers = s.Start, append(story.Subscribers, s)
		}
	}
	story.Used = slices.Values(slices.DeleteFunc(slices.Clone(used), func(u whatif.Use) bool {
		start, applies := starts[u.Subscription]
		return !applies || u.WarmUp && u.Start.Before(start)
	}))
	return story
}
