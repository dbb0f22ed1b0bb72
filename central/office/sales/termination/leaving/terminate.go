package leaving

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/basesettings"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/feed"
)

// endable selects the spells u whose services s may be terminated, as far as SQL can tell. endableArgs has its arguments.
// A paused service's status is not unpaid, and neither is that of an add-on that waits for its plan.
const endable = ` FROM unpaid_spells AS u JOIN published.subscriptions AS s ON s.id = u.subscription
	JOIN published.subscription_status AS t ON t.subscription = u.subscription
	WHERE u.ended IS NULL AND u.began <= $1 AND s.created_at <= $1 AND t.unpaid AND t.cause IN ('', 'in_debt')
		AND NOT s.terminated AND NOT s.barred AND s.moving_to = ''
		AND NOT EXISTS (SELECT 1 FROM published.payments AS p WHERE p.account = u.account AND p.at_us > $1)
		AND NOT EXISTS (SELECT 1 FROM published.orders AS o WHERE o.account = u.account
			AND (o.status = 'open' OR o.subscription = s.id AND o.done_at > $1))
		AND NOT EXISTS (SELECT 1 FROM published.scheduled_changes AS c WHERE c.subscription = s.id)
		AND NOT EXISTS (SELECT 1 FROM published.open_card_payments AS c WHERE c.account = u.account
			AND (c.automatic OR greatest(c.created_at, c.opened_at) > $2))
		AND NOT EXISTS (SELECT 1 FROM published.collection_holds AS h WHERE h.account = u.account
			AND (h.last_day IS NULL OR h.last_day >= $3::DATE))
		AND u.account NOT IN (SELECT coalesce(body::JSONB ->> 'to', '') FROM published.orders
			WHERE status = 'open' AND action = 'transfer')`

// checkoutDays is how long an open payment link counts as money on its way.
const checkoutDays = 7

func (s *service) endableArgs(days int64, more ...any) []any {
	now := s.Now().In(tz.Of(s.Installation))
	return append([]any{now.UnixMicro() - days*day, now.AddDate(0, 0, -checkoutDays), now.Format(time.DateOnly)}, more...)
}

type previewRequest struct {
	UnpaidDays int64 `doc:"The default is the setting." maximum:"730" minimum:"1" query:"unpaid_days"`
}

func (s *service) preview(
	ctx context.Context, tx store.Tx, _ *api.Call, in previewRequest,
) (out basesettings.BasePreview, _ error) {
	set, err := basesettings.Load(ctx, tx)
	if err != nil {
		return out, err
	}
	out.Services, err = db.Value[int64](ctx, tx, "count unpaid services", `SELECT count(*)`+endable,
		s.endableArgs(cmp.Or(in.UnpaidDays, set.UnpaidDays))...)
	return out, err
}

// nextEndJob is the run of the next local noon, when the night's renewals and the morning's bank statement are booked.
func (s *service) nextEndJob() jobs.Request {
	now := s.Now().In(tz.Of(s.Installation))
	noon := time.Date(now.Year(), now.Month(), now.Day(), 12, 0, 0, 0, now.Location())
	if !noon.After(now) {
		noon = noon.AddDate(0, 0, 1)
	}
	return jobs.Request{Kind: endJob, ID: endJob + "@" + noon.Format("20060102"), RunAt: noon}
}

type candidate struct{ Account, ID, Home string }

// candidates lists services to terminate, by a condition on their account $4. It finds none while termination is off.
func (s *service) candidates(ctx context.Context, tx store.Tx, condition, account string) ([]candidate, error) {
	set, err := basesettings.Load(ctx, tx)
	if err != nil {
		return nil, err
	}
	if !set.Terminate {
		return nil, nil
	}
	return db.Rows[candidate](ctx, tx, "list unpaid services", `SELECT u.account, s.id, s.home`+endable+`
		AND u.left_at IS NOT NULL AND `+condition+` ORDER BY u.account, s.id LIMIT 500`, s.endableArgs(set.UnpaidDays, account)...)
}

// planNextRun comes first in each run, so that one that fails does not end the series.
func (s *service) planNextRun(ctx context.Context, tx store.Tx, _ *jobs.Job, _ *jobs.Progress) error {
	set, err := basesettings.Load(ctx, tx)
	if set.Terminate {
		_, err = s.Jobs.Enqueue(ctx, tx, s.nextEndJob())
	}
	return err
}

// endUnpaid terminates the services that have left. Those that it has to skip wait for the next day.
func (s *service) endUnpaid(ctx context.Context, run *jobs.Run) error {
	if err := run.Commit(ctx, s.planNextRun); err != nil {
		return err
	}
	behind := map[string]bool{} // by region
	for after := ""; ; {
		list, err := store.Read(ctx, s.Reports, "leaving.candidates", func(ctx context.Context, tx store.Tx) ([]candidate, error) {
			return s.candidates(ctx, tx, `u.account > $4`, after)
		})
		if len(list) == 0 {
			return err
		}
		ofAccount := groupBy(list, func(c candidate) string { return c.Account })
		for _, c := range list {
			if c.Account == after {
				continue
			}
			if after = c.Account; behind[c.Home] {
				continue
			}
			switch err := s.endAccount(ctx, run, ofAccount[c.Account]); {
			case errors.Is(err, regions.ErrNoAnswer):
				behind[c.Home] = true
				if err := run.Commit(ctx, s.planNextRun); err != nil { // renews the lease after the wait
					return err
				}
			case len(fault.List(err)) > 0:
				s.Log.Warn("an unpaid service cannot be terminated", slog.String("account", c.Account), slog.Any("error", err))
			case err != nil:
				return err
			}
		}
	}
}

// endAccount terminates those of an account's services that are still unpaid by the region's own word. It returns
// regions.ErrNoAnswer if the region is offline, or the centre lacks some of its ledger.
func (s *service) endAccount(ctx context.Context, run *jobs.Run, list []candidate) error {
	account := list[0].Account
	complete, err := s.bills.CollectUsage(ctx, account)
	if err != nil {
		return err
	}
	if !complete {
		return regions.ErrNoAnswer
	}
	standings := map[string]*feed.Standing{}
	for _, c := range list {
		body, err := s.Core.Regions.Ask(ctx, c.Home, feed.QueryLive, c.ID)
		if err != nil {
			return err
		}
		var live feed.Live
		if answered := json.Unmarshal(body, &live) == nil; answered {
			standings[c.ID] = live.Standing
		}
	}
	return run.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
		still, err := s.candidates(ctx, tx, `u.account = $4`, account)
		if err != nil {
			return err
		}
		cash, err := s.DB.Buckets(tx).Load(ctx, []string{buckets.CashID(account)})
		if err != nil {
			return fmt.Errorf("read the money of account %s: %w", account, err)
		}
		var ids []string
		for _, c := range still {
			if len(cash) == 1 && staysUnpaid(standings[c.ID], &cash[0], c.Home) {
				ids = append(ids, c.ID)
			}
		}
		progress.Done += int64(len(ids))
		return s.ends.EndForDebt(ctx, tx, ids)
	})
}

// staysUnpaid reports whether a region refuses a service only for its fee, although it has all the account's money.
func staysUnpaid(standing *feed.Standing, cash *buckets.State, region string) bool {
	if standing == nil || standing.Blocked != feed.BlockedUnpaid || len(standing.Pauses) > 0 {
		return false
	}
	inTransit := slices.ContainsFunc(cash.Leases, func(l buckets.Lease) bool {
		return l.Region == region && !l.Ended && l.Totals.G > standing.Granted[l.Bucket]
	})
	return !inTransit && !cash.Terms.Postpaid && cash.Terms.Promised == 0
}
