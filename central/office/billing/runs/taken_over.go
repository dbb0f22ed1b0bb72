package runs

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

// KeptProfile is the part of a billing profile that an account brings from another billing system.
type KeptProfile struct {
	Account  string
	Day      int // of the month on which it is invoiced; 0 is the 1st
	Zone     string
	TermDays int // -1 is the default
}

func (k KeptProfile) anniversary() string {
	if k.Day <= 1 {
		return ""
	}
	return fmt.Sprintf("2000-01-%02d", k.Day)
}

// KeepProfiles stores the profiles of new accounts.
func KeepProfiles(ctx context.Context, tx store.Tx, list []KeptProfile) error {
	if len(list) == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "store billing profiles", `INSERT INTO billing_profiles
			(account, anniversary, zone, term_days, entity, cycle, language, exemption, consolidated)
		SELECT account, anniversary, zone, term_days, '', '', '', '', FALSE
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::INT8[]) AS t (account, anniversary, zone, term_days)`,
		db.Column(list, func(k KeptProfile) string { return k.Account }),
		db.Column(list, KeptProfile.anniversary),
		db.Column(list, func(k KeptProfile) string { return k.Zone }),
		db.Column(list, func(k KeptProfile) int64 { return int64(k.TermDays) }))
	return err
}

// Keeping returns a forecaster for a new account with a profile.
func (f *Forecaster) Keeping(k KeptProfile) (_ *Forecaster, err error) {
	out := *f
	out.payer = account{profile: profile{Anniversary: k.anniversary(), Zone: k.Zone, TermDays: k.TermDays}}
	out.cycle, err = f.service.cycleOf(&out.payer.profile)
	return &out, err
}

// MissedInvoice is the job that invoices a new account whose billing day passed while it was being taken over.
func MissedInvoice(account string, at time.Time) jobs.Request {
	return jobs.Request{Kind: missedJob, Args: account, RunAt: at}
}

// billMissed leaves out an account that has been invoiced meanwhile, or has lost its services, as in a roll-back.
func (s *Service) billMissed(ctx context.Context, job *jobs.Run) error {
	return s.billIf(ctx, job, func(ctx context.Context, tx store.Tx, a *account) (bool, error) {
		final, err := isFinal(ctx, tx, a)
		return !final && !a.BilledUntil.After(a.opened()), err
	})
}
