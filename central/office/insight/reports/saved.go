package reports

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
)

// SavedReportDraft is a query to keep, and perhaps to send by e-mail.
type SavedReportDraft struct {
	Title    string      `json:"title" maxLength:"120"`
	Report   string      `json:"report" maxLength:"100"`
	Query    ReportQuery `json:"query" required:"false"`
	With     []string    `db:"logins" doc:"The logins of other staff users who see it and get its e-mails." json:"with,omitempty" maxItems:"50"`
	Schedule string      `doc:"Without a period in the query, an e-mail covers the day, week or month that has just ended." enum:"daily,weekly,monthly" json:"schedule,omitempty"`
	Format   string      `doc:"Of the attachment. Default: xlsx." enum:"csv,xlsx,parquet" json:"format,omitempty"`
}

// SavedReport is a saved query.
type SavedReport struct {
	ID string `json:"id"`
	SavedReportDraft
	Owner   string     `db:"owner_login" json:"owner"`
	NextAt  *time.Time `json:"next_at,omitempty"`
	SentAt  *time.Time `json:"sent_at,omitempty"`
	Problem string     `doc:"Why an e-mail of the last round was not sent." json:"problem,omitempty"`
}

type savedRow struct {
	SavedReport
	OwnerID string
	Users   []string
}

func readSaved(ctx context.Context, tx store.Tx, condition string, args ...any) ([]savedRow, error) {
	return db.Rows[savedRow](ctx, tx, "read saved reports",
		`SELECT r.id, r.title, r.report, r.query::JSONB AS query, r.schedule, r.format, r.next_at, r.sent_at,
			r.problem, r.users, r.owner AS owner_id, o.login AS owner_login, ARRAY(SELECT login FROM operators WHERE id = ANY(r.users) ORDER BY login) AS logins
		FROM saved_reports AS r JOIN operators AS o ON o.id = r.owner WHERE `+condition+` ORDER BY r.title, r.id`, args...)
}

const visibleTo = `(r.owner = $1::TEXT OR $1::TEXT = ANY(r.users))`

// shownTo leaves out what only the owner may know of the other users.
func (r savedRow) shownTo(user access.Principal) SavedReport {
	if r.OwnerID != user.ID {
		r.With, r.Problem = nil, ""
	}
	return r.SavedReport
}

func listSaved(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (api.List[SavedReport], error) {
	rows, err := readSaved(ctx, tx, visibleTo, c.User.ID)
	return api.List[SavedReport]{Items: db.Column(rows, func(r savedRow) SavedReport { return r.shownTo(c.User) })}, err
}

// planFor checks that a user may run the report and, if it has a schedule, get it by e-mail.
func (d *SavedReportDraft) planFor(user access.Principal, today time.Time) (*plan, error) {
	p, err := newPlan(d.Report, &d.Query, user, today)
	switch {
	case err != nil || d.Schedule == "":
		return p, err
	case user.Profile.Email == "":
		return nil, fault.Bad("schedule", "", "the user has no e-mail address", "ask an admin to add one")
	}
	return p, p.checkExport()
}

// checkDraft returns the ids of the other users.
func (s *Service) checkDraft(ctx context.Context, tx store.Tx, owner access.Principal, d *SavedReportDraft) ([]string, error) {
	if (d.Schedule != "" || len(d.With) > 0) && !owner.Can(access.ReportsManage) {
		return nil, forbidden(access.ReportsManage)
	}
	if _, err := d.planFor(owner, s.today()); err != nil {
		return nil, err
	}
	var faults fault.Collector
	faults.Need(d.Title != "", "title", "", "this field is required", "fill it in")
	if d.Schedule != "" {
		faults.Need(d.Query.From+d.Query.Through+d.Query.Day+d.Query.Month == "", "schedule", d.Schedule,
			"a report with fixed dates would be the same each time", "choose a period such as last month instead")
		if _, err := s.notify.StaffMailer(ctx, tx); err != nil {
			return nil, err
		}
	}
	users := []string{}
	for _, login := range d.With {
		user, err := s.env.Core.Access.PrincipalByLoginTx(ctx, tx, login)
		if errors.Is(err, store.ErrNotFound) || fault.Is(err, fault.NotFound) || user.Revoked {
			faults.Add(fault.Bad("with", login, "there is no active user "+login, "give logins of staff users"))
			continue
		} else if err != nil {
			return nil, err
		}
		if _, err := d.planFor(user, s.today()); err != nil {
			faults.Add(fault.Bad("with", login, login+" cannot get this report", "check their role, regions and e-mail address"))
		}
		if user.ID != owner.ID && !slices.Contains(users, user.ID) {
			users = append(users, user.ID)
		}
	}
	return users, faults.Err()
}

func (s *Service) save(ctx context.Context, tx store.Tx, c *api.Call, in SavedReportDraft) (out SavedReport, err error) {
	in.Title, in.Format = strings.TrimSpace(in.Title), cmp.Or(in.Format, "xlsx")
	users, err := s.checkDraft(ctx, tx, c.User, &in)
	if err != nil {
		return out, err
	}
	own, err := readSaved(ctx, tx, `r.owner = $1`, c.User.ID)
	if err != nil {
		return out, err
	}
	out = SavedReport{ID: s.env.NewID(), SavedReportDraft: in, Owner: c.User.Login, NextAt: s.nextDelivery(in.Schedule)}
	if i := slices.IndexFunc(own, func(r savedRow) bool { return r.Title == in.Title }); i >= 0 {
		out.ID, c.Before = own[i].ID, own[i].SavedReport
	} else if len(own) >= maxSaved {
		return out, fault.New(fault.Conflict, "title", "", "a user can save at most 100 reports", "delete one first")
	}
	c.Object = "saved-report/" + out.ID
	_, err = db.Exec(ctx, tx, "save a report", `INSERT INTO saved_reports (id, owner, title, report, query, users, schedule, format, next_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT (id) DO UPDATE SET report = excluded.report, query = excluded.query,
			users = excluded.users, schedule = excluded.schedule, format = excluded.format, next_at = excluded.next_at, problem = ''`,
		out.ID, c.User.ID, in.Title, in.Report, jsonOf(in.Query), users, in.Schedule, in.Format, out.NextAt)
	return out, err
}

type savedReportID struct {
	ID string `json:"-" path:"id"`
}

func (s *Service) deleteSaved(ctx context.Context, tx store.Tx, c *api.Call, in savedReportID) (SavedReport, error) {
	rows, err := readSaved(ctx, tx, visibleTo+` AND r.id = $2`, c.User.ID, in.ID)
	if err != nil {
		return SavedReport{}, err
	}
	if len(rows) == 0 {
		return SavedReport{}, fault.Missing("id", in.ID, "the saved report", "choose one from the list of saved reports")
	}
	sql := `UPDATE saved_reports SET users = array_remove(users, $2::TEXT) WHERE id = $1`
	if c.Object = "saved-report/" + in.ID; rows[0].OwnerID == c.User.ID {
		sql = `DELETE FROM saved_reports WHERE id = $1 AND owner = $2`
	}
	_, err = db.Exec(ctx, tx, "delete a saved report", sql, in.ID, c.User.ID)
	return rows[0].shownTo(c.User), err
}
