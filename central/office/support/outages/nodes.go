package outages

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/regionactions"
	"meridian/central/office/platform/regionsettings"
	"meridian/central/office/support/outages/impact"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/web"
)

// tellJob sends the message of an outage that a node has declared, unless its end has arrived meanwhile.
const tellJob = "outages.tell"

// backlogWait is the time in which the rest of an offline region's ledger is expected.
const backlogWait = 5 * time.Minute

// followNodes books what staff declare on the nodes' consoles.
func (s *service) followNodes(actions *regionactions.Service) {
	s.Jobs.Register(jobs.Kind{Name: tellJob, Run: jobs.Steps(s.tellIfOngoing)})
	actions.Book(uptime.Declared, s.book)
	actions.Book(uptime.Ended, s.book)
}

// sendToRegion lets the nodes of an outage's only region end it.
func (s *service) sendToRegion(ctx context.Context, tx store.Tx, o *Outage, was []string) error {
	ref := func(region string) feed.SettingRef {
		return feed.SettingRef{Kind: uptime.KindOutage, Region: region, Key: o.ID}
	}
	if len(was) == 1 && (o.ResolvedAt != nil || !slices.Equal(was, o.Regions)) {
		if err := regionsettings.Delete(ctx, s.Env, tx, ref(was[0])); err != nil {
			return err
		}
	}
	if len(o.Regions) != 1 || o.ResolvedAt != nil {
		return nil
	}
	scope := cmp.Or(o.Scope, &impact.OutageScope{})
	return regionsettings.Put(ctx, s.Env, tx, ref(o.Regions[0]), uptime.Outage{ID: o.ID, Title: o.Title,
		NAS: scope.NAS, Prefix: scope.Prefix, From: o.StartedAt.Unix()})
}

// standardNotice translates a text for customers into every language.
func standardNotice(ctx context.Context, text string) Notice {
	in := func(language string) string {
		return web.T(web.WithLocale(ctx, web.Locale{Language: language, Context: textContext}), text)
	}
	return Notice{Text: text, TextRU: in("ru"), TextAR: in("ar")}
}

// book is the regionactions.Booker of both kinds.
func (s *service) book(ctx context.Context, tx store.Tx, a *regionactions.Action) (conflict string, _ error) {
	said, readable := outageOf(a)
	if !readable {
		return regionactions.Unreadable, nil
	}
	o, err := load(ctx, tx, access.Principal{}, said.ID)
	switch missing := fault.Is(err, fault.NotFound); {
	case missing && a.Kind == uptime.Declared:
		return "", s.adopt(ctx, tx, a, said)
	case err != nil && !missing, a.Kind == uptime.Declared:
		return "", err
	case missing || o.ResolvedAt != nil || !slices.Equal(o.Regions, []string{a.Region}):
		return "outage_changed", nil
	}
	o.UpdatedAt, o.ResolvedAt, o.ExpectedAt = s.Now(), new(time.Unix(said.Until, 0)), nil
	o.Notice = standardNotice(ctx, web.Mark("If you are still offline, please restart your router."))
	if o.cancelled() {
		o.Notice = standardNotice(ctx, web.Mark("You do not need to do anything."))
	}
	o.History = append(o.History, Step{At: a.At, Kind: "resolved", Author: a.UserLogin, Text: a.Reason})
	return "", s.publish(ctx, tx, &o, change{was: o.Regions, tell: true})
}

// outageOf reads an action's outage, if the database can store it.
func outageOf(a *regionactions.Action) (o uptime.Outage, ok bool) {
	if json.Unmarshal([]byte(a.Data), &o) != nil || o.ID != a.Target || strings.ContainsRune(o.NAS+o.Prefix, 0) {
		return o, false
	}
	return o, min(o.From, o.Until) >= 0 && max(o.From, o.Until) < a.At.AddDate(2, 0, 0).Unix()
}

// adopt creates the outage that a node has declared.
func (s *service) adopt(ctx context.Context, tx store.Tx, a *regionactions.Action, said uptime.Outage) error {
	o := Outage{ID: said.ID, Title: fmt.Sprintf("%.200s", a.Reason), Regions: []string{a.Region},
		History: []Step{{At: a.At, Kind: "announced", Author: a.UserLogin, Text: a.Reason}}}
	o.StartedAt, o.UpdatedAt = time.Unix(said.From, 0), s.Now()
	o.Notice = standardNotice(ctx, web.Mark("We know of the fault, and are repairing it."))
	if said.NAS != "" || said.Prefix != "" {
		o.Scope = &impact.OutageScope{NAS: said.NAS, Prefix: said.Prefix}
	}
	if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: tellJob, Args: o.ID,
		RunAt: s.Now().Add(backlogWait)}); err != nil {
		return err
	}
	return s.publish(ctx, tx, &o, change{})
}

func (s *service) tellIfOngoing(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var id string
	if err := job.Decode(&id); err != nil {
		return err
	}
	p.Finished = true
	n, err := db.Exec(ctx, tx, "begin a message", `UPDATE outages SET message = 1 WHERE id = $1 AND message = 0`, id)
	if err != nil || n == 0 {
		return err
	}
	return s.surveys.Start(ctx, tx, id)
}
