package branches

import (
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/takeover/branches/internal/changes"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
)

// steps is what continues a subscription's old contract. Times are Unix seconds, and 0 is none.
type steps struct {
	UnbarAt, BarAt int64 // a later start, and an expiry that staff can extend
	EndAt          int64 // after a notice: the first instant without service
	Pause          bool
	PauseUntil     int64
	Suspend        bool  // until the debt is paid
	SuspendUntil   int64 // or until the next fee decides; 0 = only a payment ends it

	Discounts []contract.Discount // at most one
	Term      *minterm.Imported
	Change    changeStep // zero for none
}

const (
	statusPaused = "paused"

	// maxNoticeYears bounds a notice. A later end stands for "never", and its order would keep all other orders out.
	maxNoticeYears = 3
)

// schedule decides on a subscription's steps. A service that has expired or has not begun is barred, so staff can lift that.
func (l *loader) schedule(u *unit, sub *oldSubscription, out *imports.MigratedSubscription, o *tariff.Offering) {
	now := later(l.Now(), l.pack.Branch.ExtractedAt).In(l.pack.Location())
	prepaidFee := fees(o) > 0 && !isPostpaid(&u.Account)
	if sub.Free && prepaidFee && sub.EndsAt.Equal(sub.PaidUntil) {
		sub.EndsAt = time.Time{} // staff moved this date for each payment, and now the offering's fee does
	}
	l.scheduleEnd(u, sub, out, o, now)
	l.scheduleDiscount(u, sub, out.PaidUntil, o, now)
	scheduleTerm(u, sub, o.Currency, now)
	if out.Barred {
		return
	}
	l.schedulePause(u, sub, now)
	year, month, day := now.Date()
	switch suspended := statusOf(&sub.Subscription) == statusSuspended; {
	case sub.StartsAt.After(now):
		out.Barred, sub.Steps.UnbarAt = true, sub.StartsAt.Unix()
	case sub.Steps.Pause:
	case suspended && l.stoppedForDebt(u, o): // its region stops it, and goes on charging it
	case suspended && !prepaidFee:
		sub.Steps.Suspend = true
		if u.Postpaid && u.Balance >= 0 {
			u.note(Warning, sub.Origin, "the service is suspended without a debt, and stays so until the next payment",
				"correct its status, or resume it after the wave")
		}
	case suspended && out.PaidUntil > now.Unix():
		sub.Steps.Suspend, sub.Steps.SuspendUntil = true, out.PaidUntil
	case out.FirstDay != 0:
	case fees(o) > 0 && out.PaidUntil < time.Date(year, month, day+1, 0, 0, 0, 0, l.pack.Location()).Unix():
		u.note(Warning, sub.Origin,
			"no paid period runs beyond today, so a fee is due at the cut-over, and a prepaid service stops if it cannot be paid",
			"fill in paid_until if the period is paid")
	}
}

// expires reports whether a subscription's end is a date that staff extend, such as FreeRADIUS's Expiration.
func (l *loader) expires(sub *oldSubscription) bool {
	return changes.HasExpiries(l.pack.Branch.System) || sub.Free && sub.EndsAt.Equal(sub.PaidUntil)
}

func (l *loader) scheduleEnd(u *unit, sub *oldSubscription, out *imports.MigratedSubscription, o *tariff.Offering, now time.Time) {
	if sub.EndsAt.IsZero() {
		return
	}
	over := !sub.EndsAt.After(later(now, sub.StartsAt))
	out.Barred = out.Barred || over
	switch notice := !l.expires(sub) && sub.EndsAt.Before(now.AddDate(maxNoticeYears, 0, 0)); {
	case notice && sub.EndsAt.After(l.pack.Branch.ExtractedAt):
		sub.Steps.EndAt = sub.EndsAt.Unix()
	case over && statusOf(&sub.Subscription) == statusSuspended && fees(o) == 0:
		u.note(Warning, sub.Origin,
			"the paid time is over, and the offering has no fee that could renew it, so the service is barred",
			"map its plan to an offering with a fee, and a payment will resume it")
	case notice:
		u.note(Warning, sub.Origin, "the service had ended before the extract but is not closed, so it is barred",
			"give it the status closed if the customer has left")
	case !out.Barred && sub.EndsAt.Before(now.AddDate(maxPaidYears, 0, 0)):
		sub.Steps.BarAt = sub.EndsAt.Unix() - 1 // before a fee that is due at the same time
	}
}

// schedulePause leaves out a pause that has ended between the extract and now.
func (l *loader) schedulePause(u *unit, sub *oldSubscription, now time.Time) {
	paused, until := statusOf(&sub.Subscription) == statusPaused, sub.PausedUntil
	switch {
	case until.IsZero(), until.After(now.AddDate(maxPaidYears, 0, 0)):
		sub.Steps.Pause = paused
	case paused != until.After(l.pack.Branch.ExtractedAt):
		u.note(Error, sub.Origin, "paused_until contradicts the status at the time of the extract",
			"correct the status, or leave paused_until empty")
	case until.After(now):
		sub.Steps.Pause, sub.Steps.PauseUntil = true, until.Unix()
	}
}
