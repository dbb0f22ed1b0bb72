package warnings

import (
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/tariff"
)

// PriceNotice is the state of the notice about one version's prices.
type PriceNotice struct {
	Automatic bool   `doc:"Also a version that raises no price is announced."              json:"automatic"`
	State     string `doc:"Sent means that the messages were handed to the notifications." enum:"not_sent,sending,sent,stopped" json:"state"`
}

// States of a PriceNotice.
const (
	NoticeNotSent = "not_sent"
	NoticeSending = "sending"
	NoticeSent    = "sent"
	NoticeStopped = "stopped" // its job failed or was cancelled
)

// Announces reports whether the subscribers of one version get a notice about the version that replaces it.
func Announces(old, next *tariff.Offering) bool { return !old.Grandfathered && !samePrices(old, next) }

// ReadPriceNotice returns the state of a published version's notice.
func ReadPriceNotice(ctx context.Context, tx store.Tx, env *feature.Env, offering string, version uint32) (PriceNotice, error) {
	p := publication{ID: offering, Version: int64(version)}
	set, err := loadSettings(ctx, tx)
	if err != nil {
		return PriceNotice{}, err
	}
	out := PriceNotice{Automatic: set.PriceChanges, State: NoticeNotSent}
	started, err := db.Value[bool](ctx, tx, "find a version's mark",
		`SELECT EXISTS (SELECT 1 FROM warning_marks WHERE kind = $1 AND object = $2)`, markVersion, p.name())
	if err != nil || !started {
		return out, err
	}
	job, err := env.Jobs.Get(ctx, tx, p.job())
	deleted := slices.ContainsFunc(fault.List(err), func(f *fault.Error) bool { return f.Code == fault.NotFound })
	switch {
	case deleted || job.State == jobs.Done:
		out.State = NoticeSent
	case err != nil:
		return out, err
	case job.State == jobs.Queued || job.State == jobs.Running:
		out.State = NoticeSending
	default:
		out.State = NoticeStopped
	}
	return out, nil
}

// SendPriceNotice starts a published version's notice, unless it was started before.
func SendPriceNotice(ctx context.Context, tx store.Tx, env *feature.Env, offering string, version uint32) (PriceNotice, error) {
	notice, err := ReadPriceNotice(ctx, tx, env, offering, version)
	if err != nil || notice.State != NoticeNotSent {
		return notice, err
	}
	notice.State = NoticeSending
	return notice, startNotices(ctx, tx, env.Jobs, publication{ID: offering, Version: int64(version)})
}
