package reports

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/support/notify"
	"meridian/internal/send/mail"
	"meridian/internal/web"
)

const (
	deliverJob   = "reports.deliver"
	deliveryTime = 6 * time.Hour // after midnight, so that the regions have reported the day before
	maxAttempts  = 8             // counted here, because renewing the lease resets the job's count of failures
	renewLease   = 10 * time.Second
)

// delivery is the argument of a job that sends one report to one user.
type delivery struct {
	Report string    `json:"Report"`
	User   string    `json:"User"`
	Day    time.Time `json:"Day"`
}

// nextDelivery is the next morning, Monday morning, or morning of a first; nil without a schedule.
func (s *Service) nextDelivery(schedule string) *time.Time {
	for day := s.today(); schedule != ""; day = day.AddDate(0, 0, 1) {
		due := schedule == "daily" || schedule == "weekly" && day.Weekday() == time.Monday || schedule == "monthly" && day.Day() == 1
		if at := s.midnight(day).Add(deliveryTime).UTC(); due && at.After(s.env.Now()) {
			return &at
		}
	}
	return nil
}

func (s *Service) enqueueDue(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
	const batch = 100
	due, err := readSaved(ctx, tx, `r.next_at <= $1`, s.env.Now())
	if err != nil {
		return err
	}
	for _, r := range due[:min(len(due), batch)] {
		requests := db.Column(append(r.Users, r.OwnerID), func(user string) jobs.Request {
			return jobs.Request{Kind: deliverJob, Args: delivery{r.ID, user, s.today()}}
		})
		if _, err := s.env.Jobs.Enqueue(ctx, tx, requests...); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, tx, "schedule a report", `UPDATE saved_reports SET next_at = $2, problem = ''
			WHERE id = $1`, r.ID, s.nextDelivery(r.Schedule)); err != nil {
			return err
		}
		progress.Done++
	}
	progress.Finished = len(due) <= batch
	return nil
}

// deliver runs the report with the recipient's present rights. It does not repeat what was refused.
func (s *Service) deliver(ctx context.Context, run *jobs.Run) error {
	var d delivery
	if err := run.Decode(&d); err != nil {
		return err
	}
	var saved []savedRow
	var user access.Principal
	err := s.env.DB.View(ctx, deliverJob, func(ctx context.Context, tx store.Tx) (err error) {
		if saved, err = readSaved(ctx, tx, visibleTo+` AND r.id = $2 AND r.schedule <> ''`, d.User, d.Report); err == nil {
			user, err = s.env.Core.Access.PrincipalByIDTx(ctx, tx, d.User)
		}
		return err
	})
	if err != nil || len(saved) == 0 || user.Revoked {
		return err
	}
	failure := keepLease(ctx, run, func(ctx context.Context) error { return s.send(ctx, saved[0].SavedReportDraft, user, d.Day) })
	refusal, refused := errors.AsType[*fault.Error](failure)
	if failure != nil && (!refused || refusal.Code == fault.Unavailable) {
		if run.Attempt < maxAttempts {
			return failure
		}
		s.env.Log.Warn("a scheduled report was given up", "report", d.Report, "error", failure)
		refusal, refused = fault.New(fault.Unavailable, "", "", "every attempt failed; the server's log says why", ""), true
	}
	return run.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) (err error) {
		if progress.Finished = true; refused {
			_, err = db.Exec(ctx, tx, "note a refused report", `UPDATE saved_reports SET problem = $2 WHERE id = $1`, d.Report, user.Login+": "+refusal.Message)
		} else {
			_, err = db.Exec(ctx, tx, "note a sent report", `UPDATE saved_reports SET sent_at = $2 WHERE id = $1`, d.Report, s.env.Now())
		}
		return err
	})
}

// keepLease renews a job's lease during work that may outlast it, and stops the work if the lease is lost.
func keepLease(ctx context.Context, run *jobs.Run, work func(context.Context) error) error {
	var renewing sync.WaitGroup
	defer renewing.Wait()
	working, stop := context.WithTimeout(ctx, maxRunTime)
	defer stop()
	renewing.Go(func() {
		for loop.Sleep(working, renewLease) {
			if run.Commit(ctx, func(context.Context, store.Tx, *jobs.Job, *jobs.Progress) error { return nil }) != nil {
				stop()
			}
		}
	})
	return work(working)
}

func (s *Service) send(ctx context.Context, d SavedReportDraft, user access.Principal, day time.Time) error {
	d.Query.Period = cmp.Or(d.Query.Period, map[string]string{"daily": "yesterday", "weekly": "last_week", "monthly": "last_month"}[d.Schedule])
	p, err := d.planFor(user, day)
	if err != nil {
		return err
	}
	mailer, err := store.Read[notify.StaffMailer](ctx, s.env.DB, "reports.mailer", s.notify.StaffMailer)
	if err != nil {
		return err
	}
	file, result, err := s.export(ctx, p, d.Format, 0, "")
	if err != nil {
		return err
	}
	var data bytes.Buffer
	if err := file.Write(&data); err != nil {
		return err
	}
	ctx = web.WithLocale(ctx, web.Locale{Language: cmp.Or(user.Language, "en"), Zone: s.zone, Now: s.env.Now(), Context: textContext})
	dates := daysText(ctx, result.From, result.Through)
	lines := []string{web.Join(ctx, web.T(ctx, result.Title), dates), web.T(ctx, result.Definition)}
	for _, g := range result.Incomplete {
		lines = append(lines, gapText(ctx, g))
	}
	lines = append(lines, web.T(ctx, "To stop these e-mails, remove the saved report on the console's Reports page."))
	return mailer(ctx, user.Profile.Email, d.Title+", "+web.Plain(dates), web.Plain(strings.Join(lines, "\n\n")),
		mail.Attachment{Name: file.Name, ContentType: file.MediaType, Data: data.Bytes()})
}
