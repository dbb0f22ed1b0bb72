package suite_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
	"meridian/internal/takeover/pack"
)

const eur = money.Micro

// branch is one branch in the region north.
type branch struct {
	*testkit.World
	id, path string
}

func newBranch(t *testing.T, c *testkit.Centre, id string) *branch {
	f := &branch{visit(t, c, testkit.AdminToken), id, branches.Path + "/" + id}
	f.Post(branches.Path, branches.NewBranch{ID: id, Name: id, Region: "north"}, nil)
	return f
}

// upload sends a package in parts, and maps and checks it.
func (f *branch) upload(zip []byte) {
	f.T.Helper()
	var p branches.Package
	for part := range slices.Chunk(zip, min(len(zip)/2+1, branches.MaxPart)) {
		f.Post(f.path+"/packages", branches.Upload{
			Content: base64.StdEncoding.EncodeToString(part), Package: p.Number, Offset: p.Size,
			More: int(p.Size)+len(part) < len(zip),
		}, &p)
	}
	f.run("/maps", "{}")
	f.run("/checks", "{}")
}

func (f *branch) runPath(r branches.Run) string {
	return fmt.Sprintf("%s/runs/%s/%d", f.path, r.Kind, r.Number)
}

func (f *branch) await(r branches.Run) branches.Run {
	f.T.Helper()
	for path, deadline := f.runPath(r), time.Now().Add(5*time.Minute); r.State == branches.Running; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) || r.Job.Error != "" && r.Job.Failures > 1 {
			f.T.Fatalf("%s does not end: %+v", path, r.Job)
		}
		r = branches.Run{}
		f.Get(path, &r)
	}
	return r
}

func (f *branch) try(path string, body any) (r branches.Run) {
	f.T.Helper()
	f.Post(f.path+path, body, &r)
	return f.await(r)
}

func (f *branch) run(path string, body any) branches.Run {
	f.T.Helper()
	r := f.try(path, body)
	if r.State != branches.Done {
		f.T.Fatalf("%s: %s: %v", path, r.Error, f.problems(r))
	}
	return r
}

func list[T any](f *branch, path string) (all []T) {
	f.T.Helper()
	for after := ""; ; {
		var page api.List[T]
		f.Get(path+"?limit=25&after="+after, &page)
		if all, after = append(all, page.Items...), page.Next; after == "" {
			return all
		}
	}
}

func (f *branch) problems(r branches.Run) []branches.Problem {
	return list[branches.Problem](f, f.runPath(r)+"/problems")
}

// accounts returns a run's lines by old account id.
func (f *branch) accounts(r branches.Run) map[string]branches.AccountLine {
	out := map[string]branches.AccountLine{}
	for _, a := range list[branches.AccountLine](f, f.runPath(r)+"/accounts") {
		out[a.Source] = a
	}
	return out
}

func (f *branch) waiveAll() {
	if found := list[branches.Finding](f, f.path+"/findings"); len(found) > 0 {
		f.Post(f.path+"/waivers", branches.WaiveRequest{Keys: db.Column(found, func(x branches.Finding) string { return x.Key }), Reason: "known"}, nil)
	}
}

func (f *branch) query(sql string, args ...any) string {
	f.T.Helper()
	return strings.TrimSpace(fmt.Sprintln(testkit.Values[any](f.T, f.Env.Reports, sql, args...)...))
}

func (f *branch) balance(account string) string {
	var out struct{ Balance string }
	f.Get("/v1/accounts/"+account+"/credit", &out)
	return out.Balance
}

func (f *branch) verify() {
	f.T.Helper()
	ctx := f.T.Context()
	findings, err := invoices.Verify(ctx, f.Env.DB)
	testkit.Must(f.T, err)
	reader, err := f.Env.DB.Reader(ctx)
	testkit.Must(f.T, err)
	defer reader.Close(ctx)
	for _, x := range append(findings, verify.Check(ctx, reader, nil, nil, verify.Options{})...) {
		if !x.OK {
			f.T.Errorf("verify %s: %s", x.ID, x.Detail)
		}
	}
}

func total(r branches.Run, name string) string {
	for _, t := range r.Result.Totals {
		if t.Name == name {
			return fmt.Sprint(t.Old, "/", t.New, " ", t.OldAmount, "/", t.NewAmount)
		}
	}
	return "none"
}

// subscriber is a customer, an account and a subscription, all with one id, which is the login too.
func subscriber(id string, balance money.Amount) []any {
	return []any{pack.Customer{ID: id, Name: "Customer " + id}, pack.Account{ID: id, Customer: id, Balance: balance}, service(id)}
}

func service(id string) pack.Subscription {
	return pack.Subscription{ID: id, Account: id, Plan: "p", Login: id, Password: "secret", PaidUntil: time.Now().AddDate(0, 0, 10)}
}

// take uploads a package with the plan p, maps that to the offering home, and waives the findings.
func (f *branch) take(at time.Time, rows ...[]any) {
	f.T.Helper()
	f.uploadRows(at, rows...)
	f.Post(f.path+"/plans", branches.MapRequest{Plan: list[branches.Plan](f, f.path+"/plans")[0].Key, Offering: "home"}, nil)
	f.waiveAll()
}

func (f *branch) uploadRows(at time.Time, rows ...[]any) {
	f.T.Helper()
	var zip bytes.Buffer
	w := pack.NewWriter(&zip, pack.Branch{Name: f.id, Currency: "EUR", Zone: "UTC", ExtractedAt: at})
	testkit.Must(f.T, pack.Add(w, pack.Plan{ID: "p", Price: 20 * eur}))
	for _, row := range slices.Concat(rows...) {
		switch row := row.(type) {
		case pack.Plan:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.Customer:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.Account:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.Subscription:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.Access:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.Invoice:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.Payment:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.Ticket:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.Equipment:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.NAS:
			testkit.Must(f.T, pack.Add(w, row))
		case pack.Charge:
			testkit.Must(f.T, pack.Add(w, row))
		default:
			testkit.Must(f.T, pack.Add(w, row.(pack.Session)))
		}
	}
	testkit.Must(f.T, w.Close())
	f.upload(zip.Bytes())
}

// everyone is a wave of all accounts that needs no parallel run.
var everyone = branches.WaveRequest{Count: 10_000_000, Override: "test"}
