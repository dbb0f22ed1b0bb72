package offerings

import (
	"fmt"
	"slices"
	"time"

	"meridian/central/core/statements/usage"
	"meridian/central/office/customers/offerings/replay"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

// subscriber is a subscription in a preview's sample.
type subscriber struct {
	replay.Subscriber
	Joined int64 // when it got the plan, Unix microseconds
}

// member is a subscriber and what the month comes to for them.
type member struct {
	subscriber
	firstFee, firstFeeInMonth int64 // starts of the periods that these fees were for, Unix seconds; 0 without one

	charged, replayed, drafted  money.Amount
	active, reproduced, unrated bool
}

// replayer prices one month of real usage with internal/trial, by the subscribers' own plan and by a draft.
type replayer struct {
	plan        []tariff.Offering // all versions
	draft       tariff.Offering
	tables      map[string]*rating.Prefixes
	from, until time.Time
}

// warmUp is where the replay of usage starts, so that an allowance whose period began before the month is partly used.
func (r *replayer) warmUp() time.Time { return r.from.AddDate(0, 0, -32) }

// history is an account's usage as events. Line is 1 for usage in the month, and 0 for earlier usage.
type history struct{ byPlan, byDraft []trial.Event }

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
		own, failed, err := r.replay(r.plan, members, g, h.byPlan)
		if err != nil {
			return err
		}
		drafted, unrated, err := r.replay(r.backdated(), members, g, h.byDraft)
		if err != nil {
			return err
		}
		for _, m := range open {
			if miss := own[m.ID] - m.charged; failed[m.ID] || max(miss, -miss) > max(m.charged, -m.charged)/100 {
				continue
			}
			m.reproduced, m.unrated, m.replayed, m.drafted = true, m.unrated || unrated[m.ID], own[m.ID], drafted[m.ID]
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
	rated, line := &r.plan[e.Usage.OfferingVersion-1], 0
	own := usage.Events(rated, e)
	drafted, ok := usage.EventsAs(&r.draft, rated, e)
	if inMonth {
		line, m.active, m.unrated = 1, true, m.unrated || !ok
		for i := range own {
			amount, err := money.Parse(own[i].Charged)
			if err != nil {
				return fmt.Errorf("the charge of entry %s/%d/%d: %w", e.Region, e.Epoch, e.Seq, err)
			}
			m.charged += amount
		}
	}
	h.byPlan, h.byDraft = appendEvents(h.byPlan, own, line), appendEvents(h.byDraft, drafted, line)
	return nil
}

func appendEvents(to []trial.Event, events []usage.Event, line int) []trial.Event {
	for i := range events {
		e := replay.Event(&events[i])
		e.Line = line
		to = append(to, e)
	}
	return to
}

// replay returns what versions of one offering charge each member in the month, and for whom they cannot price an event.
func (r *replayer) replay(
	versions []tariff.Offering, members []*member, g guess, used []trial.Event,
) (costs map[string]money.Amount, failed map[string]bool, err error) {
	if g.standing {
		versions = trial.Standing(versions)
	}
	t, err := trial.New(versions, r.tables)
	if err != nil {
		return nil, nil, fmt.Errorf("prepare the preview: %w", err)
	}
	costs, failed = map[string]money.Amount{}, map[string]bool{}
	subscribers, used := g.apply(members, used)
	for step := range replay.Run(t, subscribers, used, r.until.Add(-time.Second)) {
		e, results := step.Event, step.Results
		if step.Err != nil && (e.Line == 1 || e.Event != "") {
			failed[e.Subscription] = true
		}
		for i := range results {
			x, counts := &results[i], e.Line == 1
			if x.Event != "" { // a fee counts in the month in which it is due
				due, err := time.Parse(time.RFC3339, x.Start)
				counts = err == nil && !due.Before(r.from) && due.Before(r.until)
			}
			if counts {
				sum, err := money.Add(costs[e.Subscription], x.Cost)
				costs[e.Subscription], failed[e.Subscription] = sum, failed[e.Subscription] || err != nil
			}
		}
	}
	return costs, failed, nil
}

// apply returns the members to whom the guess applies, and their usage from then on.
func (g guess) apply(members []*member, used []trial.Event) (subscribers []replay.Subscriber, events []trial.Event) {
	starts := map[string]string{}
	for _, m := range members {
		if start := g.start(m); start != 0 {
			s := m.Subscriber
			s.Start = time.Unix(start, 0)
			starts[m.ID] = replay.Stamp(s.Start)
			subscribers = append(subscribers, s)
		}
	}
	for _, e := range used {
		if start := starts[e.Subscription]; start != "" && (e.Line == 1 || e.Start >= start) {
			events = append(events, e)
		}
	}
	return subscribers, events
}
