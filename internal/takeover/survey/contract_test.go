package survey_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/internal/format/tabular"
	"meridian/internal/takeover/acquisition"
	"meridian/internal/takeover/check"
	"meridian/internal/takeover/pack"
)

const contracts = "Login;Status;Paid until;Discount %;Discount end;Fields.Pole\n" +
	"ann;NULL;2026-10-31;12,5 %;2027-01-01;17\nbob;Active;2026-10-25 23:59:59;\\N;NULL;NULL\ncy;Active;;120;;\n"

func contractOf(s pack.Subscription) []any {
	return []any{s.PaidUntil.Format(time.DateTime), s.DiscountPercent, s.DiscountUntil.Format(time.DateOnly), fmt.Sprint(s.Fields)}
}

func TestAMappingCarriesTheContract(t *testing.T) {
	p, _ := zipOf("clients.csv", contracts)
	m := settle(t, p, map[string]string{"Paid until is": pack.LastCovered, "Discount end is": pack.FirstUncovered})
	header, rows, _ := strings.Cut(contracts, "\n")
	upper, _ := zipOf("CLIENTS.CSV", strings.ToUpper(header)+"\n"+rows)
	found := run(t, upper, m)
	if err := upper.Apply(&found.Mapping, "South", exported); err != nil || !found.Settled() {
		t.Fatalf("capital letters leave %q: %v", found.Questions, err)
	}
	for _, p := range []*pack.Package{p, upper} {
		wantRows(t, p, contractOf, "[2026-10-31 23:00:00 12.5 2026-12-31 &map[pole:17]]", "[2026-10-25 23:00:00  0001-01-01 <nil>]",
			"is not a percentage")
	}
}

func TestAMappingWithoutAVersionKeepsItsMeaning(t *testing.T) {
	old, _ := pack.ParseMapping([]byte(`{"currency":"EUR","time_zone":"UTC","files":[{"file":"clients.csv","table":"customers",
		"columns":[{"header":"Login","field":"login"},{"header":"Paid","field":"paid_until"}]}]}`))
	p, _ := zipOf("clients.csv", "Login,Paid\nNULL,2026-10-31\n")
	found := run(t, p, old)
	if err := p.Apply(&found.Mapping, "South", exported); err != nil || !found.Settled() || !slices.Equal(found.Mapping.File(), old.File()) {
		t.Fatalf("it became %s: %v", found.Mapping.File(), err)
	}
	wantRows(t, p, func(s pack.Subscription) []any { return []any{s.Login, s.PaidUntil} }, "NULL 2026-10-31 00:00")
	p, _ = zipOf("clients.csv", "Login,Paid,End date\nann,2026-10-31,\n")
	if asked := run(t, p, old).Questions; len(asked) != 1 || asked[0].Header != "End date" {
		t.Errorf("a new column of ends leaves %q", asked)
	}
}

func TestTheHeadersOfTheSubscriberImportAreKnown(t *testing.T) {
	renamed := strings.NewReplacer("offering", "plan", "region", "group", "kind", "company", "account_id", "number",
		"customer_id", "id", "subscription_id", "id")
	for _, c := range tabular.SubscriberColumns() {
		file := "clients.csv"
		if c.Name == "subscription_id" {
			file = "services.csv"
		}
		if c.Money {
			c.Aliases = append(c.Aliases, c.Name+" (EUR)")
		}
		for _, header := range append(c.Aliases, c.Name) {
			p, _ := zipOf(file, strings.ToUpper(header)+",other\n1,2\n")
			got := run(t, p, pack.Mapping{}).Mapping.Files[0].Columns[0].Field
			if got != renamed.Replace(c.Name) {
				t.Errorf("%s was taken for %q", header, got)
			}
		}
	}
}

func TestTheValuesOfTheSubscriberImportAreRead(t *testing.T) {
	p, _ := zipOf("clients.csv", "Login;Segment;Channel;Date of birth;Currency;Due date\n"+
		"ann;student;web;31.12.1990;;2026-11-15\nbob;;;02-29;JPY;\ncy;;;soon;;\ndi;;;;;\n")
	settle(t, p, nil)
	wantRows(t, p, func(c pack.Customer) []any { return []any{c.Segment, c.Birthday} }, "student 12-31", "02-29", "Date of birth", "[ ]")
	wantRows(t, p, func(a pack.Account) []any { return []any{a.DueDate} }, "2026-11-14 23:00", "not the branch's currency", "0001", "0001")
	wantRows(t, p, func(s pack.Subscription) []any { return []any{s.Channel} }, "[web]", "[]", "[]", "[]")
}

func TestContractsInTheCheckAndTheStatement(t *testing.T) {
	p, _ := zipOf("clients.csv", "id,name\n1,Ann\n2,Bob\n",
		"plans.csv", "id,Net value,VAT %,service,add_on\nhome,40.65,23%,Internet,no\ntv,30,8,IPTV,yes\n",
		"services.csv", "id,account,plan,login,discount_percent,discount_until,in_arrears,paid_until\n"+
			"1,1,home,ann,50,2027-03-01,yes,2026-12-01\n2,1,tv,,10,,,\n3,2,home,,,,,\n4,2,tv,,,,,\n",
		"sessions.csv", "login,start\nann,2026-12-29\n")
	settle(t, p, map[string]string{"discount_until is": pack.FirstUncovered, "paid_until is": pack.FirstUncovered})
	report, err := check.Run(t.Context(), p)
	want := []string{`Subscription "2" pays 29.16, and plan "tv" costs 32.40`, `Subscription "3" has no login`}
	if err != nil || !slices.EqualFunc(report.Findings, want, func(f check.Finding, s string) bool { return strings.Contains(f.Message, s) }) {
		t.Errorf("the check finds %v, %v", report.Findings, err)
	}
	// Revenue is without tax, and half of 40.65 is 20.33. Bob was never online, so neither of his services qualifies.
	figures, err := acquisition.OfPackage(t.Context(), p, "hash", acquisition.QualifyingRule{})
	v := figures.Values
	if got := fmt.Sprintln(v["services"], v["listed"], v["agreed"], v["qualifying_fees"]); err != nil || got != "2 141.30 117.98 47.33\n" {
		t.Errorf("the statement has %s, %v", got, err)
	}
}
