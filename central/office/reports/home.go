package reports

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/office/db"
	"meridian/central/store"
)

const (
	homeRoute  = "/v1/dashboard/home"
	homeMonths = 12
	debtMonths = 3 // ends of months in the trend of overdue debt; each reads all that was paid since

	homeWait    = 150 * time.Millisecond
	sandboxWait = 3 * time.Second // a sandbox keeps no figures
)

// homeFigures is what the home page shows.
type homeFigures struct {
	Months   []string                  `doc:"The last is under way." json:"months"`
	Currency string                    `doc:"The installation's." json:"currency"`
	Panels   map[string]DashboardPanel `doc:"Those that the user may see, by title." json:"panels"`
	Branches []homeBranch              `json:"branches,omitempty"`
	Regions  []onlineRegion            `json:"regions,omitempty"`

	Online      []int64   `doc:"The open sessions of these regions, every five minutes for a day." json:"online,omitempty"`
	OnlineSince time.Time `json:"online_since,omitzero"`
}

type homeBranch struct {
	ID      string     `json:"id"`
	Name    string     `json:"name"`
	Region  string     `json:"region"`
	CutOver *time.Time `doc:"When its first wave moved." json:"cut_over,omitempty"`
}

// Titles of the home page's panels.
const (
	recurringPanel     = "recurring"
	pastRecurringPanel = "recurring_past"
	basePanel          = "customers"
	branchBasePanel    = "customers_by_branch"
	arpuPanel          = "arpu"
)

// debtPanel is the title of the debt now, or at the end of an earlier month.
func debtPanel(monthsAgo int) string { return fmt.Sprint("overdue_", monthsAgo) }

// ownPanels are the figures of a user's job. An admin or an auditor has every job, and so gets none.
func ownPanels(user access.Principal) []panel {
	return slices.DeleteFunc(panelsOf(user), func(p panel) bool {
		switch p.report {
		case "receivables", "customer-base":
			return true // everybody has them
		case "revenue":
			return !user.Can(access.BooksRead) || user.Can(access.StaffRead)
		}
		return user.Can(access.BooksRead) && user.Can(access.StaffRead)
	})
}

// homePanels lists a user's panels, the slow ones last.
func homePanels(user access.Principal, month time.Time) (out []wantedPanel) {
	add := func(title, report, by string, first, last int) {
		query := ReportQuery{By: by, From: month.AddDate(0, first, 0).Format(time.DateOnly),
			Through: month.AddDate(0, last+1, -1).Format(time.DateOnly)}
		if d, _ := find(report); d.lacks(user, false) == "" {
			out = append(out, wantedPanel{report, DashboardPanel{Title: title, Query: query}})
		}
	}
	add(basePanel, "customer-base", "month", 1-homeMonths, 0)
	add(branchBasePanel, "customer-base", "month,branch", 1-homeMonths, 0)
	add(recurringPanel, recurringName, "month,branch", 0, 0)
	add(debtPanel(0), "receivables", "branch", 0, 0)
	add(arpuPanel, "arpu", "branch", -1, -1)
	for _, x := range ownPanels(user) {
		asked := x.asked()
		asked.Query.Period = "this_month" // 30 days can have the fees of two months, or of none
		out = append(out, wantedPanel{x.report, asked})
	}
	add(pastRecurringPanel, recurringName, "month,branch", 1-homeMonths, -1)
	for ago := 1; ago <= debtMonths; ago++ {
		add(debtPanel(ago), "receivables", "branch", -ago, -ago)
	}
	return out
}

func (s *Service) home(ctx context.Context, c *api.Call, _ struct{}) (out homeFigures, err error) {
	month := monthOf(s.today())
	out.Currency, out.Panels = string(s.env.Installation.Currency), map[string]DashboardPanel{}
	for n := 1 - homeMonths; n <= 0; n++ {
		out.Months = append(out.Months, month.AddDate(0, n, 0).Format("2006-01"))
	}
	if out.Branches, err = store.Read(ctx, s.env.DB, "reports.branches", readBranches); err != nil {
		return out, err
	}
	out.Branches = slices.DeleteFunc(out.Branches, func(b homeBranch) bool { return !c.User.InRegion(b.Region) })
	if err := s.addOnline(ctx, c.User, &out); err != nil {
		return out, err
	}
	wait := homeWait
	if s.env.Sandbox != nil {
		wait = sandboxWait
	}
	kept, err := s.readPanels(ctx, c.User, homePanels(c.User, month), wait)
	for i := range kept {
		out.Panels[kept[i].Title] = kept[i]
	}
	return out, err
}

// readBranches lists the branches in the order of their takeover.
func readBranches(ctx context.Context, tx store.Tx) ([]homeBranch, error) {
	all, err := db.Rows[homeBranch](ctx, tx, "list branches",
		`SELECT branch AS id, name, region FROM branch_list ORDER BY name`)
	if err != nil {
		return nil, err
	}
	moved, err := db.PerKey[homeBranch](ctx, tx, "read the first cut-overs", `SELECT branch AS id, loaded_at AS cut_over
		FROM branch_accounts WHERE branch = ?::TEXT AND NOT rolled_back ORDER BY wave, account LIMIT 1`,
		db.Column(all, func(b homeBranch) []any { return []any{b.ID} }))
	slices.SortFunc(moved, func(a, b homeBranch) int { return a.CutOver.Compare(*b.CutOver) })
	for n := range moved {
		i := slices.IndexFunc(all, func(b homeBranch) bool { return b.ID == moved[n].ID })
		moved[n].Name, moved[n].Region = all[i].Name, all[i].Region
		all = slices.Delete(all, i, i+1)
	}
	return append(moved, all...), err
}
