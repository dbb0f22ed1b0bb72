package reports

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/internal/web"
)

// Limits of the dashboard.
const (
	maxPanels  = 1000                   // kept and queued on a server; beyond it, the kept ones are dropped
	panelWait  = 600 * time.Millisecond // how long a request waits for figures that are being renewed
	keepFactor = 200                    // figures are kept this many times as long as they took, up to keepMost
	keepMost   = time.Hour
	keepPast   = 24 * time.Hour // instead, for a period that has ended
)

// panel is one measure of a report over the last 30 days.
type panel struct {
	title, report, measure, by string
	audience                   access.Permission // whose work it concerns
}

// readsSessions reports whether the panel's report is too slow for more than a month.
func (x panel) readsSessions() bool {
	return x.report == "top-users" || x.report == "connection-quality"
}

func panels() []panel {
	return []panel{
		{web.Mark("Revenue"), "revenue", "revenue", "day", access.MoneyRead},
		{web.Mark("Payments"), "payments", "collected", "day", access.BooksRead},
		{web.Mark("Receivables"), "receivables", "owed", "none", access.BooksRead},
		{web.Mark("Customers"), "customer-base", "closing", "none", access.ReportsRead},
		{web.Mark("Promotion cost"), "promotions", "cost", "day", access.CampaignsSend},
		{web.Mark("Traffic"), "top-users", "traffic", "day", access.NetworkRead},
		{web.Mark("Drops"), "connection-quality", "drops", "nas", access.RadiusConfigure},
		{web.Mark("Manual credits"), "adjustments", "credited", "none", access.AuditRead},
	}
}

// panelsOf picks the first six panels that concern a user.
func panelsOf(user access.Principal) []panel {
	all := slices.DeleteFunc(panels(), func(p panel) bool {
		d, _ := find(p.report)
		return !user.Can(p.audience) || d.lacks(user, false) != ""
	})
	return all[:min(len(all), 6)]
}

// DashboardPanel is one figure of the dashboard.
type DashboardPanel struct {
	Title    string        `json:"title"`
	Measure  string        `json:"measure"`
	Query    ReportQuery   `json:"query"`
	Result   *ReportResult `doc:"Absent until it is first computed." json:"result,omitempty"`
	Renewing bool          `doc:"Newer figures are being computed." json:"renewing"`
	Failed   bool          `doc:"The last attempt failed. The server's log says why." json:"failed,omitempty"`
}

// panelCache keeps each panel for each set of regions. One loop renews them, so that any number of
// home pages takes one connection.
type panelCache struct {
	mu      sync.Mutex
	entries map[string]*cachedPanel
	queue   chan *cachedPanel
	offset  time.Duration // of a sandbox's clock, when the entries were made
}

type cachedPanel struct {
	DashboardPanel
	plan    *plan
	took    time.Duration
	expires time.Time
	renewed chan struct{}
}

// get queues a panel if it has expired. renewed is nil unless it is worth waiting for.
func (c *panelCache) get(shown DashboardPanel, p *plan, wait time.Duration) (e *cachedPanel, renewed <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := p.name + jsonOf(shown.Query) + strings.Join(p.user.Regions, " ")
	if e = c.entries[key]; e == nil {
		if len(c.entries) >= maxPanels {
			clear(c.entries)
		}
		e = &cachedPanel{DashboardPanel: shown}
		c.entries[key] = e
	}
	if !e.Renewing && time.Now().After(e.expires) && len(c.queue) < maxPanels { //meridian:wallclock
		e.plan, e.Renewing, e.renewed = p, true, make(chan struct{})
		c.queue <- e
	}
	if e.Renewing && e.took < wait {
		return e, e.renewed
	}
	return e, nil
}

// follow drops all figures when a sandbox's clock has moved.
func (c *panelCache) follow(offset time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if (offset - c.offset).Abs() > time.Minute {
		c.offset = offset
		clear(c.entries)
	}
}

func (s *Service) renewPanels(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case e := <-s.panels.queue:
			began := time.Now() //meridian:wallclock
			result, err := s.run(ctx, e.plan)
			if err != nil && ctx.Err() == nil {
				s.env.Log.Warn("a figure of the dashboard was not computed", "report", e.plan.name, "error", err)
			}
			s.panels.mu.Lock()
			if e.took, e.Renewing, e.Failed = time.Since(began), false, err != nil; err == nil { //meridian:wallclock
				e.Result = result
			}
			if s.env.Sandbox == nil { // there, a day's work can happen in any second
				e.expires = time.Now().Add(min(e.took*keepFactor, s.keepAtMost(e.plan))) //meridian:wallclock
			}
			close(e.renewed)
			s.panels.mu.Unlock()
		}
	}
}

func (s *Service) keepAtMost(p *plan) time.Duration {
	if p.period.end.After(s.today()) {
		return keepMost
	}
	return keepPast
}

func (x panel) asked() DashboardPanel {
	query := ReportQuery{Period: "last_30_days", By: x.by, Compare: "previous"}
	return DashboardPanel{Title: x.title, Measure: x.measure, Query: query}
}

func (s *Service) dashboard(ctx context.Context, c *api.Call, _ struct{}) (out api.List[DashboardPanel], err error) {
	wanted := db.Column(panelsOf(c.User), func(x panel) wantedPanel { return wantedPanel{x.report, x.asked()} })
	out.Items, err = s.readPanels(ctx, c.User, wanted, panelWait)
	return out, err
}

// wantedPanel is a panel without its result.
type wantedPanel struct {
	report string
	DashboardPanel
}

// readPanels returns the kept figures. It waits up to wait for those that are being renewed.
func (s *Service) readPanels(
	ctx context.Context, user access.Principal, wanted []wantedPanel, wait time.Duration,
) ([]DashboardPanel, error) {
	s.panels.follow(s.env.Now().Sub(s.env.Wall()))
	var entries []*cachedPanel
	var pending []<-chan struct{}
	for i := range wanted {
		x := &wanted[i]
		p, err := newPlan(x.report, &x.Query, user, s.today())
		if err != nil {
			return nil, err
		}
		p.user = access.Principal{Regions: user.Regions} // the result is shared, so it depends on nothing else
		p.rowsOnly = !p.compare
		if p.compare {
			p.limit = maxPage
		}
		if x.Title == pastRecurringPanel { // without movements, no customer has to be told from another
			p.users, p.measures = "", slices.DeleteFunc(p.measures, func(m measure) bool { return m.name != "closing" })
		}
		e, renewed := s.panels.get(x.DashboardPanel, p, wait)
		if entries = append(entries, e); renewed != nil {
			pending = append(pending, renewed)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for _, renewed := range pending {
		select {
		case <-renewed:
		case <-ctx.Done():
		}
	}
	s.panels.mu.Lock()
	defer s.panels.mu.Unlock()
	out := make([]DashboardPanel, len(entries))
	for i, e := range entries {
		out[i] = e.DashboardPanel
		out[i].Title = wanted[i].Title // the home page's periods share figures under different titles
	}
	return out, nil
}
