package console

import (
	"context"
	"net/http"
	"slices"
	"time"

	"meridian/edge/activity"
	"meridian/internal/setting/grant"
	"meridian/internal/web"
	"meridian/ops/alarm"
)

// status is the part of GET /status that the pages show.
type status struct {
	Version     string
	Started     time.Time
	Role        string
	Leader      string
	Mode        string
	ModeSince   time.Time `json:"mode_since"`
	Backlog     uint64
	BacklogMax  uint64    `json:"backlog_max"`
	BacklogAge  float64   `json:"backlog_age_seconds"`
	Certificate time.Time `json:"certificate_ends"`
	Disk        struct {
		State string
		Free  int64 `json:"free_bytes"`
	}
	Live   struct{ Open, Subscriptions int }
	Alarms []alarm.Alarm
}

// membership is the response of GET /v1/members.
type membership struct {
	Tolerates int
	Members   []member
}

type member struct {
	ID, URL, Version       string
	Voter, Leader, Answers bool
	Applied                uint64 `json:"applied_index"`
}

// leaderless reports whether this node has lost its quorum. Its copy of the region then stops changing.
func (s status) leaderless() bool {
	return s.Leader == "" || slices.ContainsFunc(s.Alarms, func(a alarm.Alarm) bool { return a.Name == "no_leader" })
}

// centre describes the link to the centre. Only a leader can change the mode, so without one it is not known.
func (s status) centre(ctx context.Context) web.Tile {
	t := web.Tile{Label: web.T(ctx, "Link to the centre")}
	switch {
	case s.leaderless():
		t.Value, t.Tone = web.T(ctx, "Unknown"), web.Warn
		return t
	case s.Mode == "connected":
		t.Value, t.Tone = web.T(ctx, "Connected"), web.OK
	case s.Mode == "isolated":
		t.Value, t.Tone = web.T(ctx, "Offline"), web.Bad
	default:
		t.Value, t.Tone = web.T(ctx, "Interrupted"), web.Warn
	}
	if !s.ModeSince.IsZero() {
		t.Note = web.T(ctx, "for {duration}", web.Duration(ctx, web.LocaleOf(ctx).Now.Sub(s.ModeSince)))
	}
	return t
}

// tags are the warnings in the top bar of every page.
func (s status) tags(ctx context.Context, node string) []web.Cell {
	var tags []web.Cell
	switch {
	case s.leaderless():
		tags = append(tags, web.Tag(web.Bad, web.T(ctx, "No leader")))
	case s.Mode != "connected":
		tags = append(tags, web.Tag(web.Warn, web.T(ctx, "Centre unreachable")))
	}
	if len(s.Alarms) > 0 {
		tags = append(tags, web.Cell{Text: web.N(ctx, len(s.Alarms), "{n} alarm", "{n} alarms"), Tone: toneOf(s.Alarms[0]), Href: home})
	}
	return append(tags, web.Tag(web.Neutral, node))
}

func toneOf(a alarm.Alarm) web.Tone {
	if a.Severity == alarm.Critical {
		return web.Bad
	}
	return web.Warn
}

func overviewPage(r *request) error {
	var members membership
	if err := r.get("/v1/members", &members); err != nil && code(err) != "unavailable" { // Raft may have stopped on this node
		return err
	}
	var series activity.Series
	if err := r.get("/v1/traffic?span=10m", &series); err != nil {
		return err
	}
	return r.render(http.StatusOK, web.T(r.ctx, "Overview"), overviewView(r, members, series))
}

func (r *request) tiles(m membership) []web.Tile {
	ctx, s := r.ctx, r.status
	up := 0
	for _, node := range m.Members {
		if node.Answers {
			up++
		}
	}
	cluster := web.Tile{Label: web.T(ctx, "Nodes responding"), Value: web.T(ctx, "{up} of {all}", up, len(m.Members)), Tone: web.OK}
	switch {
	case m.Tolerates < 0 || s.leaderless():
		cluster.Tone, cluster.Note = web.Bad, web.T(ctx, "No leader")
	case m.Tolerates == 0:
		cluster.Tone, cluster.Note = web.Warn, web.T(ctx, "One more failure stops charging")
	default:
		cluster.Note = web.N(ctx, m.Tolerates, "Survives {n} more failure", "Survives {n} more failures")
	}
	sessions := web.Tile{Label: web.T(ctx, "Open sessions"), Value: web.Number(ctx, s.Live.Open),
		Note: web.N(ctx, s.Live.Subscriptions, "{n} service", "{n} services")}
	if r.user.Can(grant.SessionsRead) {
		sessions.Href = home + "sessions"
	}
	backlog := web.Tile{Label: web.T(ctx, "Entries waiting for the centre"), Value: web.Number(ctx, s.Backlog)}
	if s.Backlog > 0 {
		backlog.Note = web.T(ctx, "Oldest {age}, limit {entries}", web.Duration(ctx, time.Duration(s.BacklogAge)*time.Second), web.Number(ctx, s.BacklogMax))
	}
	return []web.Tile{cluster, s.centre(ctx), sessions, backlog}
}

// leaderAlarms links the leader's status page, because only the leader has the alarms about the link to the centre.
func (r *request) leaderAlarms(m membership) web.Action {
	i := slices.IndexFunc(m.Members, func(m member) bool { return m.Leader && m.ID != r.Node && m.URL != "" })
	if i < 0 {
		return web.Action{}
	}
	return web.Action{Label: web.T(r.ctx, "Alarms of the leader"), Href: m.Members[i].URL + "/status"}
}

func (r *request) memberColumns() []web.Column[member] {
	ctx := r.ctx
	return []web.Column[member]{
		{Title: web.T(ctx, "Node"), Cell: func(m member) web.Cell {
			c := web.ID(m.ID)
			if m.ID == r.Node {
				return c.WithNote(web.T(ctx, "This node"))
			}
			if m.URL != "" {
				c.Href = m.URL + home
			}
			return c
		}},
		{Title: web.T(ctx, "Status"), Cell: func(m member) web.Cell {
			switch {
			case !m.Answers:
				return web.Tag(web.Bad, web.T(ctx, "Not responding"))
			case r.status.leaderless():
				return web.Tag(web.Warn, web.T(ctx, "No leader"))
			case m.Leader:
				return web.Tag(web.OK, web.T(ctx, "Leader"))
			case !m.Voter:
				return web.Tag(web.Warn, web.T(ctx, "Catching up"))
			}
			return web.Tag(web.Neutral, web.T(ctx, "Follower"))
		}},
		{Title: web.T(ctx, "Log position"), Numeric: true, Cell: func(m member) web.Cell {
			if !m.Answers {
				return web.Cell{}
			}
			return web.Text(web.Number(ctx, m.Applied))
		}},
		{Title: web.T(ctx, "Version"), Cell: func(m member) web.Cell { return web.Text(m.Version) }},
	}
}

func (s status) facts(ctx context.Context) []web.Fact {
	disk := web.Text(web.T(ctx, "{size} free", web.Bytes(ctx, s.Disk.Free)))
	if s.Disk.State != "ok" {
		disk.Tone = web.Bad
	}
	return []web.Fact{
		{Label: web.T(ctx, "Started"), Value: web.Text(web.Ago(web.RealTime(ctx), s.Started))},
		{Label: web.T(ctx, "Disk"), Value: disk},
		{Label: web.T(ctx, "Certificate expires"), Value: web.Text(web.Date(web.RealTime(ctx), s.Certificate))},
		{Label: web.T(ctx, "Version"), Value: web.Text(s.Version)},
	}
}
