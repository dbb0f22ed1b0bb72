package suite_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/network/realms"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/shadow"
	"meridian/replication/link"
)

// proxyLogins stands in for a region that has proxied these logins. It gives one for each page.
func (f *branch) proxyLogins(answers ...shadow.Answer) {
	f.Post(realms.Path+"/north/proxy-routes", body{
		"name": "old", "unknown": true, "servers": []body{{"auth": "192.0.2.9", "secret": "the-old-server's-secret"}},
	}, nil)
	f.respond(answers...)
}

// respond stands in for a region that is online.
func (f *branch) respond(answers ...shadow.Answer) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	f.T.Cleanup(func() { cancel(); wg.Wait() })
	wg.Go(func() {
		for ctx.Err() == nil {
			queries, _ := f.Env.Core.Regions.Next(ctx, "north") // it fails when the test ends
			for _, q := range queries {
				var cursor shadow.Cursor
				var response any = body{}
				if q.Kind == shadow.Query && json.Unmarshal([]byte(q.Subject), &cursor) == nil {
					rest := slices.DeleteFunc(slices.Clone(answers), func(a shadow.Answer) bool { return a.At <= cursor[a.Node] })
					response = shadow.Page{Answers: rest[:min(len(rest), 1)], More: len(rest) > 1}
				}
				text, _ := json.Marshal(response)
				_ = f.Env.Core.Regions.Answer(ctx, "north", link.Answer{ID: q.ID, Body: text}) // the run reports a missing response
			}
		}
	})
}

func (f *branch) differences() string {
	var all []string
	for _, d := range list[branches.Difference](f, f.path+"/differences") {
		all = append(all, fmt.Sprint(d.Login, " ", d.Cause, " ", d.Sources))
	}
	slices.Sort(all)
	return strings.Join(all, "\n")
}

func (f *branch) nextStep() nextstep.Step {
	var b branches.Branch
	f.Get(f.path, &b)
	step, err := nextstep.Of(&b, func(path string, out any) error { f.Get(f.path+path, out); return nil })
	testkit.Must(f.T, err)
	return step
}

// accessRows makes a subscriber on the plan home who has paid until a time, and whom the old system accepts until then.
func accessRows(id string, balance money.Amount, until time.Time, change func(*pack.Subscription, *pack.Access)) []any {
	rows, sub := subscriber(id, balance), service(id)
	old := pack.Access{Login: id, Subscription: id, Answer: pack.Accept, DownKbps: 102_400, UpKbps: 20_000, EndsAt: until}
	if sub.PaidUntil = until; change != nil {
		change(&sub, &old)
	}
	return append(rows[:2], sub, old)
}

//meridian:deep
func TestAccessDifferencesHoldAWaveBack(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "access")
	now := time.Now().UTC().Truncate(time.Second)
	until := time.Date(now.Year(), now.Month()+2, 1, 0, 0, 0, 0, time.UTC)
	type (
		sub = pack.Subscription
		old = pack.Access
	)
	lapse := func(s *sub, _ *old) { s.PaidUntil = now.AddDate(0, 0, -3) }
	rows := slices.Concat(
		accessRows("same", 0, until, nil), accessRows("typo", 0, until, nil), accessRows("locked", 0, until, nil), accessRows("asked", 0, until, nil),
		accessRows("saver", 45*eur, until, func(_ *sub, a *old) { a.EndsAt = until.AddDate(0, 2, 0) }),
		accessRows("renews", 45*eur, until, nil),
		accessRows("forever", 0, until, func(_ *sub, a *old) { a.EndsAt = time.Time{} }),
		accessRows("debtor", -5*eur, until, lapse),
		accessRows("lapsed", 0, until, func(s *sub, a *old) { lapse(s, a); a.Answer = pack.Reject }),
		accessRows("barred", 0, until, func(s *sub, _ *old) { s.Status = "blocked" }),
		accessRows("closed", 0, until, func(s *sub, _ *old) { s.Status = "closed" }),
		accessRows("expired", 0, until, func(_ *sub, a *old) { a.Answer, a.Reason = pack.Reject, "Expiration is past" }),
		accessRows("slow", 0, until, func(_ *sub, a *old) { a.DownKbps = 50_000 }),
		accessRows("queue", 0, until, func(_ *sub, a *old) { a.SpeedUnknown = true }),
		accessRows("fixed", 0, until, func(_ *sub, a *old) { a.Address = "10.0.0.9" }),
		accessRows("short", 0, until, func(_ *sub, a *old) { a.EndsAt = until.AddDate(0, 0, 5) }),
		accessRows("long", 0, until, func(_ *sub, a *old) { a.EndsAt = until.AddDate(0, 0, -5) }),
		accessRows("bound", 0, until, func(s *sub, _ *old) { s.MAC = "02:00:00:00:00:01" }),
		accessRows("leaving", 45*eur, until, func(s *sub, a *old) { s.EndsAt, a.EndsAt = now.AddDate(0, 0, 3), now.AddDate(0, 0, 3) }),
		accessRows("coming", 45*eur, until, func(s *sub, a *old) { s.StartsAt, a.Answer = now.AddDate(0, 0, 3), pack.Reject }),
		accessRows("owing", -5*eur, until, func(s *sub, a *old) { s.Status, a.Answer = "suspended", pack.Reject }),
		subscriber("silent", 0))
	f.take(now, rows)
	seen := func(n int64, login string, accepted bool) shadow.Answer {
		return shadow.Answer{Node: "north-1", At: now.UnixNano() + n, Login: login, Accepted: accepted, Station: "02-00-00-00-00-02", Address: "100.64.0.1"}
	}
	partner := seen(8, "guest@partner", true)
	partner.InRealm = true
	f.proxyLogins(seen(1, "same", true), seen(2, "typo", true), seen(3, "typo", false), seen(4, "locked", false),
		seen(5, "bound", true), seen(6, "stranger", true), seen(7, "guessed", false), partner)
	f.Post(f.path+"/answers", branches.AnswersRequest{Source: "asked", Answers: []branches.Answer{{Login: "asked", Answer: "reject", At: now}}}, nil)
	f.Post(f.path+"/answers", branches.AnswersRequest{Source: "log", Answers: []branches.Answer{
		{Login: "debtor", Answer: "accept", At: now}, {Login: "lapsed", Answer: "accept", At: now.AddDate(0, 0, -2)}}}, nil)
	f.Refused(400, "POST", f.path+"/answers", branches.AnswersRequest{Source: "log", Answers: []branches.Answer{{Login: "same", Answer: "accept", At: until}}})

	f.run("/dry-runs", "{}")
	f.Equal("differences", f.differences(), `asked admitted [asked]
barred blocked [rules]
bound device [shadow]
closed missing [rules]
debtor unpaid [log rules]
expired admitted [rules]
fixed address [rules]
forever stops_unpaid [rules]
locked refused [shadow]
long ends_later [rules]
queue speed_unknown [rules]
renews renews [rules]
short ends_earlier [rules]
slow speed [rules]
stranger missing [shadow]`)
	var found branches.Access
	f.Get(f.path+"/access", &found)
	f.Want("23 1 12 true map[asked:1 log:2 shadow:8]", found.Compared, found.Uncompared, found.Unexplained, found.Shadow, found.Answers)
	f.Equal("the advice", f.nextStep(), nextstep.Access)
	admin := f.User("migrator", access.Admin)
	f.Contains(f.Page(admin, "/console/branches/access/dry-run/access").Text(), "Refused now, but would get in",
		"Block or close the service", "Shadow mode is on")
	f.Contains(f.Page(admin, "/console/branches/access/dry-run/access?cause=admitted").Text(), "expired", "Expiration is past", "Asking the old server")

	refused := f.try("/waves", everyone)
	f.Want("failed 12", refused.State, refused.Result.Counts["errors"])
	f.Refused(400, "POST", f.path+"/waivers", branches.WaiveRequest{Keys: []string{"speed"}})
	f.Refused(400, "POST", f.path+"/waivers", branches.WaiveRequest{Keys: []string{"password"}, Reason: "no login has it"})
	var causes []string
	for _, c := range found.Causes {
		causes = append(causes, c.Cause)
	}
	f.Post(f.path+"/waivers", branches.WaiveRequest{Keys: causes, Reason: "known"}, nil)
	f.Post(f.path+"/waivers", branches.WaiveRequest{Keys: []string{"address"}, Withdraw: true}, nil)
	f.Get(f.path+"/access", &found)
	f.Equal("unexplained", found.Unexplained, 1)

	// The waivers outlive the package. They do not cover a login that differs later.
	f.take(now, rows, accessRows("late", 0, until, func(_ *sub, a *old) { a.DownKbps = 50_000 }))
	careful := everyone
	careful.HoldBack = true
	var held []string
	for id, a := range f.accounts(f.run("/waves", careful)) {
		if a.Class == branches.Blocked {
			held = append(held, id)
		}
	}
	f.Equal("held back", slices.Sorted(slices.Values(held)), "[fixed late]")

	f.Post(f.path+"/packages/delete", "{}", nil)
	f.Await("the answers go with the package", func() bool { return f.Number(`SELECT count(*) FROM branch_answers`) == 0 && f.differences() == "" })
}

//meridian:deep
func TestBrowserAccessDifferencesAreWaivedByGroup(t *testing.T) {
	c := testkit.Start(t)
	f, until := newBranch(t, c.Centre, "lake"), time.Now().AddDate(0, 1, 0)
	f.take(time.Now(), accessRows("slow", 0, until, func(_ *pack.Subscription, a *pack.Access) { a.DownKbps, a.EndsAt = 50_000, time.Time{} }))
	b := c.Browser(access.Admin)
	b.Open(lakePage)
	runStep(b, "Start a dry run")
	b.Click("Go there")
	b.See("The speed would change", "Unexplained", "Expected")
	b.Check("branch-access")
	b.Click("The speed would change")
	b.See("50000/20000", "100000/20000")
	b.Click("Waive")
	b.Fill("Reason", "A free upgrade")
	b.Click("Waive")
	b.See("Waived", "Compare Meridian's charges")
	b.Click("Withdraw the waiver")
	b.Click("Withdraw the waiver")
	b.See("Fix or waive each group")
}
