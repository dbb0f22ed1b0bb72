package suite_test

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/insight/assurance"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

const (
	day            = 24 * time.Hour
	gb             = 1_000_000_000
	ownIBAN        = "DE36000000000000000000"
	assurancePlans = `
{id: fast, name: Fast, currency: EUR, service: internet, overrun: owed, recurring: [{name: fee, price: ` +
		`35.00, every: month}], profile: {session_limit: 2, interim: 60s, down: 500Mbit}}
---
{id: gratis, name: Gratis, currency: EUR, service: internet, overrun: owed, recurring: [{name: fee, price: ` +
		`0, every: month}], profile: {session_limit: 1, interim: 60s, down: 100Mbit}}
`
)

// assuranceWorld gives a customer, their account, subscription and login one name. It stands in for one region at a time.
type assuranceWorld struct {
	*testkit.World
	finance, cashier testkit.User
	day              time.Time // three days ago, when the sessions ran
	region           string
	entries          []journal.Entry
	shifts           int
}

func newAssuranceWorld(t *testing.T) *assuranceWorld {
	c := testkit.Start(t)
	var published struct{ Proposal struct{ ID string } } // a free plan needs a second person
	c.Post("/v1/offerings", assurancePlans, &published)
	c.User("second", access.Admin).Post("/v1/proposals/decide", body{"id": published.Proposal.ID, "outcome": "approved"}, nil)
	c.Post("/v1/entities/default", body{"name": "Telecom", "bank": body{"iban": ownIBAN}}, nil)
	return &assuranceWorld{
		World: c, finance: c.User("fay", access.Finance), cashier: c.User("carl", access.Cashier),
		day: time.Now().Add(-3 * day).Truncate(day), region: "north",
	}
}

// alter is Exec for a statement that must change a row.
func (w *assuranceWorld) alter(sql string, args ...any) {
	w.T.Helper()
	n, err := store.Run(w.T.Context(), w.Env.DB, "test",
		func(ctx context.Context, tx store.Tx) (int64, error) { return db.Exec(ctx, tx, "test", sql, args...) })
	if err != nil || n == 0 {
		w.T.Fatalf("%s: %d rows, %v", sql, n, err)
	}
}

func (w *assuranceWorld) pay(name, amount string) string {
	var p struct{ ID string }
	w.Post("/v1/deposits", body{"account": name, "amount": amount, "method": "bank"}, &p)
	return p.ID
}

// line adds a subscriber of 100 days' standing, with fees of 20.00 for 30 days from so many days before w.day.
func (w *assuranceWorld) line(name, plan string, fees ...int) {
	w.Post("/v1/customers", body{"id": name, "kind": "individual", "name": "Mx " + name}, nil)
	w.Post("/v1/accounts", body{"id": name, "customer": name, "currency": "EUR"}, nil)
	w.Post("/v1/subscriptions", body{"id": name, "account": name, "home": w.region, "login": name, "password": "secret", "offering": plan}, nil)
	w.alter(`UPDATE subscriptions SET created_at = $2 WHERE id = $1`, name, w.day.Add(-100*day).UnixMicro())
	if len(fees) > 0 {
		w.pay(name, "100")
	}
	for _, ago := range fees {
		from := w.day.Add(-time.Duration(ago) * day)
		w.entries = append(w.entries, journal.Entry{Kind: journal.KindRecurring, At: from.UnixMicro(), Account: name,
			Subscription: name, Bucket: name + "/cash", Unit: "EUR",
			Amount: 20 * money.Micro, Quantity: 30 * 86400, Ref: fmt.Sprintf("%s/monthly fee/%d", name, from.Unix()), Offering: "home", Version: 1})
	}
}

// session records an hour online from a minute of w.day, with the MAC and IP address of a device, and the NAS's total.
func (w *assuranceWorld) session(name, nas string, minute, device int, bytes uint64) journal.Entry {
	from := w.day.Add(time.Duration(minute) * time.Minute).Unix()
	e := journal.Entry{Kind: journal.KindUsage, At: (from + 3600) * 1e6, Account: name, Subscription: name,
		Session: journal.SessionKey{NAS: nas, ID: name, Start: from}, Cut: 1,
		Usage: &journal.UsageRecord{Number: 1, From: from, To: from + 3600, Seconds: 3600, CumulativeSeconds: 3600,
			OutOctets: bytes, CumulativeOut: bytes, Service: "internet",
			FramedIP: fmt.Sprint("10.0.0.", device), CallingStation: fmt.Sprintf("02-00-00-00-00-%02x", device),
			TerminateCause: 1, Offering: "home", OfferingVersion: 1}}
	w.total(nas, bytes)
	w.entries = append(w.entries, e)
	return e
}

func (w *assuranceWorld) charge(e journal.Entry, amount money.Amount) {
	e.Usage.Offering, e.Usage.Slices = "metered", []rating.Slice{{Rule: "metered@1/usage", Quantity: int64(e.Usage.OutOctets), Amount: amount}}
	e.Kind, e.Usage, e.Bucket, e.Unit, e.Amount = journal.KindCharge, nil, e.Account+"/cash", "EUR", int64(amount)
	w.entries = append(w.entries, e)
}

// quarantine adds a request of a session with its cumulative counter.
func (w *assuranceWorld) quarantine(e journal.Entry, bytes uint64) {
	u := *e.Usage
	u.Number, u.OutOctets, u.CumulativeOut, u.Slices = 0, bytes, bytes, nil
	e.Kind, e.Cut, e.Usage, e.Detail = journal.KindQuarantine, 0, &u, "too old"
	w.entries = append(w.entries, e)
}

func (w *assuranceWorld) total(nas string, bytes uint64) {
	w.entries = append(w.entries, journal.Entry{Kind: journal.KindNASTotals, At: w.day.Add(day).UnixMicro(), Session: journal.SessionKey{NAS: nas},
		Usage: &journal.UsageRecord{From: w.day.Unix(), To: w.day.Unix() + 3600, OutOctets: bytes}})
}

// settle sends the region's ledger through the centre's real ingestion and projection.
func (w *assuranceWorld) settle() {
	beginLedger(w.World, w.region, w.day.Add(-200*day))
	w.entries = append(w.entries, testkit.Watermark(w.day.Add(2*day)))
	slices.SortStableFunc(w.entries, func(a, b journal.Entry) int { return cmp.Compare(a.At, b.At) })
	w.Settle(w.region, w.entries...)
	w.entries = nil
}

func (w *assuranceWorld) shift(counted string) {
	w.shifts++
	w.cashier.Post("/v1/cash/shifts", body{"desk": "Main", "float": []body{{"amount": "100"}}}, nil)
	w.cashier.Post(fmt.Sprint("/v1/cash/shifts/", w.shifts, "/close"), body{"counted": []body{{"amount": counted}}}, nil)
}

func (w *assuranceWorld) adjust(name, kind, amount string) {
	w.finance.Post("/v1/accounts/"+name+"/adjustments", body{"kind": kind, "amount": amount, "reason": "a reason"}, nil)
}

// statement imports one credit from nobody who is known.
func (w *assuranceWorld) statement(iban, euros string) string {
	text := strings.NewReplacer("DAY", w.day.Format("060102"), "SUM", euros+",00").Replace(
		":20:1\n:25:" + iban + "\n:28C:1\n:60F:CDAYEUR0,00\n:61:DAYCSUMNTRFNONREF\n:86:thanks\n:62F:CDAYEURSUM\n-\n")
	var in struct{ ID, State string }
	w.Post("/v1/bank/imports", body{"name": "s.sta", "content": base64.StdEncoding.EncodeToString([]byte(text)), "start": true}, &in)
	w.Await("the statement is imported", func() bool { w.Get("/v1/bank/imports/"+in.ID, &in); return in.State == "done" })
	return in.ID
}

// run applies the rules, and returns the open cases.
func (w *assuranceWorld) run() (open []assurance.AssuranceCase) {
	w.T.Helper()
	w.finance.Post("/v1/assurance/runs", body{}, nil)
	var o assurance.AssuranceOverview
	w.Await("the rules have run", func() bool { o.Rules = nil; w.Get("/v1/assurance", &o); return !o.Running })
	for _, r := range o.Rules {
		if r.CheckedAt == nil || r.Problem != "" && !r.Disabled {
			w.T.Errorf("%s did not run: %s", r.Rule, r.Problem)
		}
	}
	for after := ""; ; {
		var page api.List[assurance.AssuranceCase]
		w.Get("/v1/assurance/cases?state=open&limit=7&after="+after, &page)
		if open, after = append(open, page.Items...), page.Next; after == "" {
			return open
		}
	}
}
