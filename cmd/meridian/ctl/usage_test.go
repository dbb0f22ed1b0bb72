package ctl

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/catalog"
	centralfeed "meridian/central/core/feed"
	"meridian/central/core/payments"
	"meridian/central/core/rerating"
	"meridian/central/database/storetest"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/testkit/sim/memstore"
	"meridian/internal/trial"
	"meridian/replication/seal"
)

const exportedSheet = `
- {id: calls, name: Calls, currency: EUR, valid_from: "2026-01-01T00:00:00Z", service: internet,
   usage: [{name: talk, unit: seconds, free: {units: 30s}, max_event: "4.00", destinations: [{zone: home, prefixes: ["+49"]}, {zone: abroad, prefixes: ["+43"]}],
      rates: [{zone: home, fee: "0.05", first: 60s, next: 7s, price: 0.07 per minute}, {zone: abroad, price: 0.30 per minute}]}],
   profile: {session_limit: 1, interim: 60s}, reservation: {quota: 600s, ttl: 600s}, overrun: owed}
- {id: data, name: Data, currency: EUR, valid_from: "2026-01-01T00:00:00Z", service: internet,
   usage: [{name: octets, unit: bytes, rates: [{mode: graduated, tiers: [{up_to: 5MB, price: 1.00 per GB}, {price: 3.00 per GB, step: 1KB}]}],
      shares: [{partner: carrier, percent: 12.5%}]}],
   profile: {session_limit: 1, interim: 60s}, reservation: {quota: 10MB, ttl: 600s}, overrun: owed}
`

// What a region recorded is exported, and rated from the file comes to what was
// charged: session by session.
func TestExportedUsageIsRatedToWhatWasCharged(t *testing.T) {
	ctx := t.Context()
	db := memstore.New()
	ring, err := seal.NewRing([]seal.Key{{ID: 1, Bytes: [32]byte{1}}})
	if err != nil {
		t.Fatal(err)
	}
	now, ids := int64(1_790_000_000), 0
	sv := core.NewServices(db, core.Deps{Now: func() time.Time { return time.Unix(now, 0).UTC() }, NewID: func() string { ids++; return fmt.Sprint("id-", ids) },
		Sealer: core.Rings{"north": ring}, Feed: centralfeed.DefaultConfig(), Catalog: catalog.Config{}})
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const token = "an-admin-token-of-enough-letters"
	must(sv.Access.Bootstrap(ctx, "root", access.HashToken(token)))
	must(sv.Registry.Create(ctx, "north"))
	drafts, err := catalog.Parse("sheet", []byte(exportedSheet))
	must(nil, err)
	must(sv.Catalog.Publish(ctx, drafts))
	must(sv.Accounts.CreateCustomer(ctx, accounts.NewCustomer{ID: "c", Kind: accounts.Individual, Name: "C"}))
	for i := range 6 {
		id := fmt.Sprint("u", i)
		must(sv.Accounts.OpenAccount(ctx, accounts.NewAccount{ID: id, Customer: "c", Currency: "EUR"}))
		must(sv.Accounts.Subscribe(ctx, accounts.NewSubscription{ID: id, Account: id, Home: "north", Login: id, Password: "pw-of-" + id, Offering: drafts[i%2].ID}))
		must(sv.Payments.Deposit(ctx, payments.Deposit{Key: id, Account: id, Amount: money.Amount(100_000 + 60_000*i*i), Currency: "EUR", Method: "bank"}))
	}
	charged, records := runRegion(t, ctx, sv, now)

	server := httptest.NewServer(api.New(api.Deps{Runner: db, Access: sv.Access, Usage: sv.Usage, Revenue: sv.Revenue, Rerating: sv.Rerating, Log: slog.New(slog.DiscardHandler)}))
	defer server.Close()
	var out, errs bytes.Buffer
	export := func(month string, flags ...string) {
		t.Helper()
		out.Reset()
		if code := run(append([]string{"ctl", "usage", "export", "--region", "north", "--month", month, "--url", server.URL, "--token", token}, flags...), &out, &errs); code != 0 || errs.Len() > 0 {
			t.Fatalf("export: exit %d: %s", code, errs.String())
		}
	}
	if export("2026-08"); strings.Count(out.String(), "\n") != 1 {
		t.Errorf("a month without usage: %s", &out)
	}
	export("2026-09")
	if lines := strings.Count(out.String(), "\n"); lines != records+1 || records < 100 {
		t.Fatalf("%d lines of %d records", lines, records)
	}
	dir := t.TempDir()
	sheet, file := filepath.Join(dir, "sheet.yaml"), filepath.Join(dir, "usage.csv")
	must(nil, os.WriteFile(sheet, []byte(exportedSheet), 0o600))
	must(nil, os.WriteFile(file, out.Bytes(), 0o600))
	out.Reset()
	if code := run([]string{"rate", "--tariff", sheet, "--usage", file, "--json"}, &out, &errs); code != 0 {
		t.Fatalf("rate: exit %d: %s", code, errs.String())
	}
	rated := map[string]money.Amount{}
	for d := json.NewDecoder(&out); d.More(); {
		var line struct{ Session, Cost string }
		must(nil, d.Decode(&line))
		cost, err := money.Parse(line.Cost)
		must(nil, err)
		key, _, _ := strings.Cut(line.Session, "#")
		rated[key] += cost
	}
	var total money.Amount
	for session, want := range charged {
		total += want
		if rated[session] != want {
			t.Errorf("session %s: rated from the file at %s, charged %s", session, rated[session], want)
		}
	}
	if len(rated) != len(charged) || total < money.Micro {
		t.Errorf("%d sessions in the file, %d in the ledger, %s charged in all", len(rated), len(charged), total)
	}
	simulateExported(t, file, total)
	if export("2026-09", "--by-report"); strings.Count(out.String(), "\n") != 1+6*20*10 {
		t.Errorf("%d lines of six people's twenty sessions of ten reports", strings.Count(out.String(), "\n"))
	}
	must(nil, os.WriteFile(file, out.Bytes(), 0o600))
	simulateExported(t, file, total)

	// The carrier gets an eighth of what was charged for data, which every second subscriber has.
	data := money.Amount(0)
	for session, n := range charged {
		if id, _, _ := strings.Cut(session, "@"); (id[len(id)-1]-'0')%2 == 1 {
			data += n
		}
	}
	for month, want := range map[string]string{"2026-08": "", "2026-09": fmt.Sprintf("carrier,EUR,data,1,octets,%s,12.5%%,%s\n", data, data/8)} {
		out.Reset()
		if code := run([]string{"ctl", "partners", "--csv", "--month", month, "--url", server.URL, "--token", token}, &out, &errs); code != 0 ||
			out.String() != "partner,currency,offering,version,component,charged,percent,amount\n"+want {
			t.Errorf("%s: exit %d: %s%s, want %s", month, code, &out, &errs, want)
		}
	}
	out.Reset()
	if code := run([]string{"ctl", "tax", "set", "--code", "STD", "--percent", "20%", "--url", server.URL, "--token", token}, &out, &errs); code != 0 || !strings.Contains(out.String(), `"percent": "20%"`) {
		t.Errorf("tax set: exit %d: %s%s", code, &out, &errs)
	}
	if code := run([]string{"rate", "--tariff", sheet, "--usage", file, "--tax", "STD"}, &out, &errs); code != 2 {
		t.Errorf("a tax without a rate: exit %d", code)
	}
	if code := run([]string{"ctl", "partners", "--month", "soon"}, &out, &errs); code != 2 {
		t.Errorf("a month that is none: exit %d", code)
	}

	// Data should have been free. Other accounts come first, so that a page ends among these.
	for i := range rerating.PageAccounts - 3 {
		must(sv.Accounts.OpenAccount(ctx, accounts.NewAccount{ID: fmt.Sprint("a", i), Customer: "c", Currency: "EUR"}))
	}
	free := drafts[1]
	free.ValidFrom, free.Usage[0].Rates = now+86400, tariff.PerUnit(tariff.Bytes, 0, 1)[0].Rates
	must(sv.Catalog.Publish(ctx, []tariff.Offering{free}))
	errs.Reset()
	run(strings.Fields("ctl rerate --dry-run --offering data --version 1 --corrected 2 --to 2026-10-01T00:00:00Z --url "+server.URL+" --token "+token), &out, &errs)
	var back, owed string
	must(fmt.Sscanf(strings.ReplaceAll(errs.String(), ",", ""), "in all: accounts 23 records priced again %d by earlier runs 0\n refunded %s owed %s", &records, &back, &owed))
	if n, err := money.Parse(back); err != nil || (n-data).String() != owed {
		t.Errorf("%s were charged or owed: %s", data, &errs)
	}
}

// simulateExported tries drafts on the month. By the same prices nobody pays another
// sum than was charged. By a draft that has +4366 at home only who calls there, u2 of
// those who call, pays another one: numbers are sorted anew.
func simulateExported(t *testing.T, file string, total money.Amount) {
	t.Helper()
	simulate := func(sheet string) (out trial.Simulation) {
		t.Helper()
		path := filepath.Join(t.TempDir(), "draft.yaml")
		if err := os.WriteFile(path, []byte(sheet), 0o600); err != nil {
			t.Fatal(err)
		}
		var text, errs bytes.Buffer
		if code := run([]string{"catalog", "simulate", "--tariff", path, "--usage", file, "--json"}, &text, &errs); code != 0 {
			t.Fatalf("simulate: exit %d: %s", code, &errs)
		}
		if err := json.Unmarshal(text.Bytes(), &out); err != nil {
			t.Fatal(err)
		}
		return out
	}
	same := simulate(exportedSheet)
	if same.Same != 6 || same.Gain+same.Lose != 0 || same.Before != total.String() || same.After != same.Before {
		t.Errorf("by the same prices: %+v", same)
	}
	draft := simulate(strings.Replace(exportedSheet, `["+49"]`, `["+49", "+4366"]`, 1))
	if draft.Gain != 1 || draft.Same != 5 || draft.Customers[0].Subscription != "u2" {
		t.Errorf("by a draft that sorts otherwise: %+v", draft)
	}
}

// runRegion lets a region serve the subscribers for a while and takes its ledger
// in. It returns what each session was charged, overrun too, and how many usage
// records there are.
func runRegion(t *testing.T, ctx context.Context, sv *core.Services, now int64) (map[string]money.Amount, int) {
	t.Helper()
	s := fsm.New()
	do := func(c command.Command) {
		t.Helper()
		if res := s.Apply(c); res.Code != command.OK {
			t.Fatalf("%T: code %d, %s", c, res.Code, res.Reason)
		}
	}
	do(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: command.Level})
	do(&command.OpenEpoch{Epoch: 1})
	do(&command.SetMode{Mode: command.Connected})
	do(&command.Tick{Clocks: []int64{now * 1e6}})
	for n := 1; n > 0; {
		var err error
		if n, err = sv.Sequencer.Step(ctx); err != nil {
			t.Fatal(err)
		}
	}
	rows, err := sv.Sequencer.Rows(ctx, "north", 0, 1000)
	if err != nil {
		t.Fatal(err)
	}
	do(&command.Feed{Rows: append([]feed.Row(nil), rows...)})
	rng := rand.New(rand.NewPCG(5, 6))
	for k := range 20 {
		start := now
		var octets [6]uint64
		for age := int64(60); age <= 600; age += 60 {
			now = start + age
			do(&command.Tick{Clocks: []int64{now * 1e6}})
			if rng.IntN(3) == 0 {
				do(&command.CutAll{Limit: 1000})
			}
			for i := range 6 {
				octets[i] += rng.Uint64N(3_000_000)
				c := &command.Accounting{NAS: "nas", SessionID: fmt.Sprintf("%d-%d", k, i), Login: fmt.Sprint("u", i), Status: command.Interim,
					Event: now, Seconds: age - int64(i), Out: octets[i], Giga: true, Called: []string{"+4930", "+4366"}[i/2%2]}
				if age == 600 {
					c.Status = command.Stop
				}
				do(c)
			}
		}
		now += 60
	}
	edge, charged, records := storetest.NewEdge("north"), map[string]money.Amount{}, 0
	for _, raw := range s.TakeEntries() {
		edge.AddRaw(raw.Raw)
		e, err := journal.DecodeEntry(raw.Raw)
		if err != nil {
			t.Fatal(err)
		}
		switch e.Kind {
		case journal.KindUsage:
			records++
			charged[e.Session.String()] += 0
		case journal.KindCharge, journal.KindOverrun:
			charged[e.Session.String()] += money.Amount(e.Amount)
		}
	}
	for first := uint64(1); first <= uint64(len(edge.Raw)); first += 1000 {
		if _, refused, err := sv.Regions.Ingest(ctx, "north", edge.Batch(first, min(first+999, uint64(len(edge.Raw))))); err != nil || refused != nil {
			t.Fatalf("batch from %d: %v %v", first, refused, err)
		}
	}
	return charged, records
}
