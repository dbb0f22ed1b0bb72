package listprice

import (
	"context"
	"slices"
	"time"

	"meridian/central/office/kit/feature"
)

// Review says for how long a service's rows of ReadMonths are complete, if it gets no charge and no change: until its
// region's watermark reaches At. A fee may be missing then, or the books may differ.
type Review struct {
	Account, Subscription, Region string
	At                            int64 // Unix seconds
	Unexplained                   bool  // they differ now
}

// atOnce is a review that is always due.
const atOnce = 0

func (s *service) reviewAt(watermark int64) {
	if s.review == nil || watermark < *s.review {
		s.review = &watermark
	}
}

// ReadMonths passes on the rows of some accounts for each month from first through last, in a form that can be stored.
// The rows whose Since and Month both lie in a period of whole months add up to those of Read, also if each is rounded.
// A service has a row, which may be zero, for each month with a difference on any day.
//
// No row is Unexplained. A service with such a difference has a review that is due.
func ReadMonths(
	ctx context.Context, env *feature.Env, accounts []string, first, last time.Time, use func([]Row) error,
) (reviews []Review, _ error) {
	if len(accounts) == 0 {
		return nil, nil
	}
	out := parts{use: use}
	err := eachService(ctx, env, &Query{Accounts: accounts}, func(b *batch, s *service) error {
		gaps, err := b.gaps(s)
		if err != nil {
			return err
		}
		explained := b.explained(s)
		if len(gaps) > 0 || s.renewsUnseen(explained) {
			s.reviewAt(atOnce)
		}
		if s.review != nil {
			reviews = append(reviews, Review{s.Account, s.ID, s.Home, *s.review, len(gaps) > 0})
		}
		for i := range explained {
			if err := out.add(s.monthlyRows(&explained[i], first, last)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return reviews, out.flush()
}

// renewsUnseen reports whether the service's fee differs from the list price, but costs nothing before discounts. Its
// next period then leaves no charge.
func (s *service) renewsUnseen(explained []difference) bool {
	if len(explained) == 0 || s.ClosedAt != 0 {
		return false
	}
	newest := s.periods[len(s.periods)-1]
	isOwn := func(d difference) bool { return d.due.Equal(newest.Day) && d.component == newest.Component }
	return newest.Value == 0 && newest.Discount == 0 && slices.ContainsFunc(explained, isOwn)
}

func monthOf(day time.Time) time.Time { return day.AddDate(0, 0, 1-day.Day()) }

// lastDay is the last day on which something is earned or taken back.
func (e earning) lastDay() time.Time {
	days := []time.Time{e.due, e.until.Add(-oneDay), e.cut}
	for i := range e.paused {
		days = append(days, e.paused[i].Day)
	}
	return slices.MaxFunc(days, time.Time.Compare)
}

// monthlyRows returns the rows of a difference for the months from first through last.
func (s *service) monthlyRows(d *difference, first, last time.Time) (out []Row) {
	for month := monthOf(d.due); !month.After(d.lastDay()) && !month.After(last); month = month.AddDate(0, 1, 0) {
		if month.Before(first) {
			continue
		}
		for since := monthOf(d.due); !since.After(month); since = since.AddDate(0, 1, 0) {
			out = append(out, s.spanRows(d, since, month)...)
		}
	}
	return out
}

// spanRows returns what the months from since through month have beyond all shorter periods within them. For more than
// one month, that is only the rounding of tax and of a bundle's parts.
func (s *service) spanRows(d *difference, since, month time.Time) (out []Row) {
	second, end := since.AddDate(0, 1, 0), month.AddDate(0, 1, 0)
	for _, x := range []struct {
		first, end time.Time
		sign       int64
	}{{since, end, 1}, {second, end, -1}, {since, month, -1}, {second, month, 1}} {
		if !x.first.Before(x.end) || s.ClosedAt != 0 && s.ClosedAt < endedSince(x.first).Unix() {
			continue
		}
		for _, r := range s.rows(d, d.within(d.amount, &Query{First: x.first, Last: x.end.Add(-oneDay)})) {
			r.Amount, r.Since, r.Month = x.sign*r.Amount, since.Format(time.DateOnly), month.Format(time.DateOnly)
			out = append(out, r)
		}
	}
	return out
}
