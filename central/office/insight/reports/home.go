package reports

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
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
	Months   []string                  `doc:"They end with the period, or with this month." json:"months"`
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

	// Only a period of several months has these.
	periodRecurringPanel  = "recurring_in_period"
	periodBasePanel       = "customers_in_period"
	periodBranchBasePanel = "customers_by_branch_in_period"
)

// debtPanel is the title of the debt at the end of the period, or of an earlier month.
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

// ownQuery asks for a figure of a user's job, compared with the period before.
func (x panel) ownQuery(chosen homePeriod, today time.Time) ReportQuery {
	q := ReportQuery{Period: "this_month", By: x.by} // 30 days can have the fees of two months, or of none
	switch {
	case chosen.long && !x.readsSessions():
		q = namedPeriod(chosen.name, today).query(strings.Replace(x.by, "day", "month", 1))
	case chosen.ended:
		q = namedPeriod("last_month", today).query(x.by)
	}
	q.Compare = "previous"
	return q
}

// homePanels lists a user's panels, the slow ones last.
func homePanels(user access.Principal, chosen homePeriod, today time.Time) (out []wantedPanel) {
	add := func(title, report, by string, p period) {
		if d, _ := find(report); d.lacks(user, false) == "" {
			out = append(out, wantedPanel{report, DashboardPanel{Title: title, Query: p.query(by)}})
		}
	}
	latest := chosen.latestMonth(today)
	months := func(firstAgo, lastAgo int) period {
		return period{latest.AddDate(0, -firstAgo, 0), latest.AddDate(0, 1-lastAgo, 0)}
	}
	add(basePanel, "customer-base", "month", months(homeMonths-1, 0))
	add(branchBasePanel, "customer-base", "month,branch", months(homeMonths-1, 0))
	add(recurringPanel, recurringName, "month,branch", months(0, 0))
	add(debtPanel(0), "receivables", "branch", months(0, 0))
	add(arpuPanel, "arpu", "branch", months(chosen.lastWhole(), chosen.lastWhole()))
	for _, x := range ownPanels(user) {
		asked := x.asked()
		asked.Query = x.ownQuery(chosen, today)
		out = append(out, wantedPanel{x.report, asked})
	}
	add(pastRecurringPanel, recurringName, "month,branch", months(homeMonths-1, 1))
	for ago := 1; ago <= debtMonths-chosen.monthsAgo(); ago++ {
		add(debtPanel(ago), "receivables", "branch", months(ago, ago))
	}
	if chosen.long { // the months do not add up to these, because a customer counts once in a period
		whole := namedPeriod(chosen.name, today)
		add(periodBasePanel, "customer-base", "none", whole)
		add(periodBranchBasePanel, "customer-base", "branch", whole)
		add(periodRecurringPanel, recurringName, "branch", whole)
	}
	return out
}

type homeQuery struct {
	Period string `doc:"As in a report. Default: this_month." enum:"this_month,last_month,this_year,last_12_months" query:"period"`
}

func (s *Service) home(ctx context.Context, c *api.Call, in homeQuery) (out homeFigures, err error) {
	chosen, today := homePeriodNamed(in.Period), s.today()
	month := chosen.latestMonth(today)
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
	kept, err := s.readPanels(ctx, c.User, homePanels(c.User, chosen, today), wait)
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
