package promotions

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// PromotionReview is what launching a promotion would do.
type PromotionReview struct {
	Currency      string         `json:"currency"`
	Prices        []PromotedPlan `doc:"For a customer who joins as soon as it is offered." json:"prices"`
	Warnings      []string       `json:"warnings,omitempty"`
	Urgent        bool           `doc:"It starts within the lead time, so it needs a reason." json:"urgent"`
	NeedsApproval bool           `json:"needs_approval"`
	EarliestStart time.Time      `doc:"The end of the lead time, if one applies." json:"earliest_start,omitzero"`

	file []byte
}

type checkRequest struct {
	ID string `doc:"Of a promotion that is to be changed." json:"id,omitempty" maxLength:"200"`
	PromotionTerms
}

func (s *service) check(ctx context.Context, tx store.Tx, _ *api.Call, in checkRequest) (PromotionReview, error) {
	return s.review(ctx, tx, cmp.Or(in.ID, s.env.NewID()), in.ID != "", &in.PromotionTerms)
}

// PromotionRequest launches a promotion, or replaces its terms.
type PromotionRequest struct {
	PromotionTerms
	Urgent string `doc:"Why it must start within the lead time, if it does." json:"urgent,omitempty" maxLength:"250"`
}

// PromotionLaunch is the result of a PromotionRequest.
type PromotionLaunch struct {
	ID       string `json:"id"`
	Proposal string `doc:"The id of the proposal that waits for a second person." json:"proposal_id,omitempty"`
}

func (s *service) create(ctx context.Context, tx store.Tx, c *api.Call, in PromotionRequest) (PromotionLaunch, error) {
	return s.publish(ctx, tx, c, s.env.NewID(), false, &in)
}

type changeRequest struct {
	ID string `json:"-" path:"id"`
	PromotionRequest
}

func (s *service) change(ctx context.Context, tx store.Tx, c *api.Call, in changeRequest) (PromotionLaunch, error) {
	return s.publish(ctx, tx, c, in.ID, true, &in.PromotionRequest)
}

func (s *service) publish(ctx context.Context, tx store.Tx, c *api.Call, id string, exists bool, in *PromotionRequest) (out PromotionLaunch, _ error) {
	review, err := s.review(ctx, tx, id, exists, &in.PromotionTerms)
	if err != nil {
		return out, err
	}
	if in.Urgent = strings.TrimSpace(in.Urgent); review.Urgent && in.Urgent == "" {
		return out, fault.Bad("urgent", "", web.Mark("the promotion would start within the lead time"), web.Mark("give the reason, or choose a later start"))
	}
	out.ID = id
	_, out.Proposal, err = s.env.API.PublishFile(ctx, tx, c, review.file, in.Urgent, false)
	return out, err
}

// review makes the next version of each plan, and holds them against the rules of publishing.
func (s *service) review(ctx context.Context, tx store.Tx, id string, exists bool, t *PromotionTerms) (out PromotionReview, err error) {
	var before *found
	if exists {
		if before, err = s.changeable(ctx, tx, id, t); err != nil {
			return out, err
		}
	}
	plans, err := s.plans(ctx, tx, t)
	if err != nil {
		return out, err
	}
	if out.EarliestStart, err = s.env.API.EarliestStart(ctx, tx); err != nil {
		return out, err
	}
	var documents [][]byte
	for _, plan := range plans {
		next, err := withPromotion(plan, id, t, before)
		if err != nil {
			return out, err
		}
		offer, now := next.Promotion(id).Offer, s.env.Now().Unix()
		next.ValidFrom = validFrom(plan, id, offer.From, now, out.EarliestStart)
		start := max(now, offer.From)
		if plan.Promotion(id) == nil {
			if start = max(start, next.ValidFrom); offer.Over(start) {
				return out, fault.Bad("until", t.Until, web.Mark("the offer would end before it begins"), web.Mark("choose a later day"))
			}
		}
		row, worth, err := price(ctx, &next, id, start)
		if err != nil {
			return out, err
		}
		if before == nil && offer.Budget > 0 && worth > offer.Budget {
			out.Warnings = append(out.Warnings, web.Mark("The budget is less than one customer's discounts on a plan."))
		}
		out.Currency, out.Prices, documents = string(next.Currency), append(out.Prices, row), append(documents, sheet.Write(&next))
	}
	out.file = bytes.Join(documents, []byte("---\n"))
	review, err := s.env.API.ReviewPublishing(ctx, tx, out.file)
	out.Warnings, out.Urgent = slices.Compact(out.Warnings), review.Early
	out.NeedsApproval = review.NeedsApproval()
	return out, err
}

// changeable returns a promotion that may get new terms. Customers who have it must not lose by them.
func (s *service) changeable(ctx context.Context, tx store.Tx, id string, t *PromotionTerms) (*found, error) {
	f, err := s.find(ctx, tx, id)
	if err != nil {
		return nil, err
	}
	records, err := s.env.Core.Accounts.Promotions(tx)
	if err != nil {
		return nil, err
	}
	use, err := records.PromotionUse(ctx, id, "")
	if err != nil {
		return nil, err
	}
	if use.EndedAt != 0 {
		return nil, fault.New(fault.Conflict, "", "", web.Mark("the promotion was ended"), web.Mark("launch a new promotion"))
	}
	was := termsOf(f)
	t.Applies, t.PartPeriod = cmp.Or(t.Applies, was.Applies), cmp.Or(t.PartPeriod, was.PartPeriod)
	if t.Periods == nil || *t.Periods == 0 {
		t.Periods = was.Periods
	}
	if t.Percent+t.Amount == "" {
		t.Percent, t.Amount = was.Percent, was.Amount
	}
	if t.TermMonths == 0 && t.ExitFee == "" {
		t.TermMonths, t.ExitFee, t.Declining = was.TermMonths, was.ExitFee, was.Declining
	}
	p, err := t.rule(id, f.plans[0])
	if err != nil {
		return nil, err
	}
	var c fault.Collector
	c.Need(p.Percent == percentOf(f.rule()) && p.Amount == f.rule().Amount && t.periods() == was.periods() &&
		t.Applies == was.Applies && t.PartPeriod == was.PartPeriod,
		"percent", t.Percent, web.Mark("the discount of a launched promotion cannot change"), web.Mark("launch a new promotion"))
	c.Need(minterm.Of(p.Term) == minterm.Of(f.rule().Term), "term_months", "",
		web.Mark("the minimum term of a launched promotion cannot change"), web.Mark("launch a new promotion"))
	for _, plan := range was.Plans {
		c.Need(slices.Contains(t.Plans, plan), "plans", plan, web.Mark("a plan cannot leave a launched promotion"),
			web.Mark("end the promotion, and launch a new one"))
	}
	return f, c.Err()
}

// plans reads the plans of the terms, and checks what else they name.
func (s *service) plans(ctx context.Context, tx store.Tx, t *PromotionTerms) ([]offerings.Versioned, error) {
	if len(t.Plans) == 0 {
		return nil, fault.Bad("plans", "", web.Mark("the promotion has no plan"), web.Mark("choose at least one"))
	}
	plans, err := offerings.Load(ctx, tx, s.env, slices.Compact(slices.Sorted(slices.Values(t.Plans)))...)
	if err != nil {
		return nil, err
	}
	drafts, err := s.proposed(ctx, tx)
	if err != nil {
		return nil, err
	}
	for _, region := range t.Regions {
		if _, err := s.env.Core.Registry.Epoch(ctx, tx, "regions", region); err != nil {
			return nil, err
		}
	}
	var c fault.Collector
	for _, id := range t.Plans {
		c.Need(slices.ContainsFunc(plans, func(p offerings.Versioned) bool { return p.ID == id }), "plans", id,
			web.Mark("no such plan is published"), web.Mark("choose from the catalog"))
		if slices.ContainsFunc(drafts, func(d proposed) bool { return d.ID == id }) { // the later one would undo the other
			c.Add(fault.New(fault.Conflict, "plans", id, web.Mark("a version of a plan waits for approval"), web.Mark("have it approved or rejected first")))
		}
	}
	for _, p := range plans {
		c.Need(p.Currency == plans[0].Currency, "plans", p.ID, web.Mark("the plans have different currencies"),
			web.Mark("launch a promotion for each currency"))
		c.Need(p.Versions[len(p.Versions)-1].ValidUntil == 0, "plans", p.ID,
			web.Mark("a plan's newest version is temporary"), web.Mark("publish a version without an end first"))
	}
	return plans, c.Err()
}

// withPromotion returns a plan's newest version with the promotion. A launched promotion keeps its discount.
func withPromotion(plan offerings.Versioned, id string, t *PromotionTerms, before *found) (tariff.Offering, error) {
	next := plan.Versions[len(plan.Versions)-1]
	p, err := t.rule(id, &next)
	next.Promotions = slices.Clone(next.Promotions)
	if had := next.Promotion(id); had != nil {
		had.Name, had.Names, had.Offer = p.Name, p.Names, p.Offer
		return next, err
	}
	if before != nil {
		p.Until, p.Most, p.PerPerson = before.rule().Until, before.rule().Most, before.rule().PerPerson
	}
	next.Promotions = append(next.Promotions, p)
	return next, err
}

// validFrom returns the start of a plan's version with the promotion, or 0 for at once. The version changes no price by
// itself, so it starts soon and does not hold up the plan's other changes. It never brings one of those forward.
func validFrom(plan offerings.Versioned, id string, from, now int64, earliest time.Time) (at int64) {
	switch {
	case earliest.IsZero():
	case plan.ValidFrom <= now && plan.Promotion(id) != nil: // the centre sells by the newest offer, so regions need not hurry
		at = earliest.Add(24 * time.Hour).Unix()
	default:
		at = min(from, earliest.Add(approvals.Life).Unix())
	}
	if newest := plan.Versions[len(plan.Versions)-1]; plan.ValidFrom > now || withoutOffers(newest) != withoutOffers(*plan.Offering) {
		at = max(at, newest.ValidFrom)
	}
	if at <= now {
		return 0
	}
	return at
}

func withoutOffers(o tariff.Offering) [32]byte {
	o.Version, o.ValidFrom, o.TZData = 0, 0, ""
	o.Promotions = slices.DeleteFunc(slices.Clone(o.Promotions), func(p tariff.Promotion) bool { return p.Offer != nil })
	return o.Hash()
}
