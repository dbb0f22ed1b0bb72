//meridian:norace

package check_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"meridian/internal/takeover/check"
	"meridian/internal/takeover/pack"
)

type rows map[string]string

// checked adds rows to a small branch whose two subscribers are online and billed.
func checked(t *testing.T, more rows) check.Report {
	t.Helper()
	dir := t.TempDir()
	for name, text := range (rows{
		"branch":        "name,currency,time_zone,extracted_at,logins_ignore_case\nNorth,EUR,UTC,2027-06-20,yes\n",
		"customers":     "id,name\n1,Maria Testa\n",
		"accounts":      "id,customer,balance,credit_limit,credit_until\n1,1,-10,30,\n2,1,-10,900,2027-07-01\n",
		"plans":         "id,price,period\nhome,10,\nyear,100,12 months\n",
		"subscriptions": "id,account,plan,login,paid_until,mac\n1,1,home,ann,,\n2,2,home,ben,,\n",
		"charges":       "id,account,time,amount\n1,1,2027-06-01,10\n2,2,2027-06-01,10\n",
		"payments":      "id,account,time,amount,reference,method,employee\n",
		"sessions":      "login,start,stop,mac\nANN,2027-01-01,,02:00:00:00:00:01\nben,2027-06-02,2027-06-03,192.168.100.100\n",
	}) {
		os.WriteFile(filepath.Join(dir, name+".csv"), []byte(text+more[name]), 0o600)
	}
	p, err := pack.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	report, err := check.Run(t.Context(), p)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestRulesAtTheirEdges(t *testing.T) {
	paid := func(balance, payments string) rows {
		return rows{"accounts": "3,1," + balance + ",,\n", "payments": payments}
	}
	used := func(plan, day, fee, sessions string) rows {
		return rows{
			"accounts": "3,1,-" + fee + ",,\n", "subscriptions": "3,3," + plan + ",cy,2027-12-01,\n",
			"charges": "3,3," + day + "," + fee + "\n", "sessions": sessions,
		}
	}
	gifts := func(n int, employee string) string {
		return strings.Repeat("1,3,2027-06-01,1,,bonus,"+employee+"\n", n)
	}
	const online = "cy,2027-06-10,,\n"
	for name, c := range map[string]struct {
		rows rows
		want string
	}{
		"nothing": {nil, ""},
		"dust":    {paid("0.0099", ""), ""},
		"a cent":  {paid("-0.01", ""), "balance-mismatch -0.01 [accounts.csv:4]"},
		"notified again": {paid("15",
			"1,3,2027-06-01 11:00,5,tr_1,,\n2,3,2027-06-01 10:00,5,tr_2,,\n3,3,2027-06-01 10:00,5,tr_1,,\n"),
			"duplicate-payment 5.00 [payments.csv:4 payments.csv:2]"},
		"reversed":              {paid("5", "1,3,2027-06-01,5,,,\n2,3,2027-06-01,5,,,\n3,3,2027-06-02,-5,,,\n"), ""},
		"a standing order":      {paid("10", "1,3,2027-02-01,5,77,,\n2,3,2027-03-01,5,77,,\n"), ""},
		"two instalments":       {paid("10", "1,3,2027-06-01,5,invoice 7,,\n2,3,2027-06-08,5,invoice 7,,\n"), ""},
		"cash an hour later":    {paid("10", "1,3,2027-06-01 10:00,5,,,\n2,3,2027-06-01 11:00,5,,,\n"), ""},
		"two payers' number 15": {paid("5,,\n4,1,5", "1,3,2027-06-01,5,15,,\n2,4,2027-06-01,5,15,,\n"), ""},
		"one id on two accounts": {paid("5,,\n4,1,5", "1,3,2027-06-01,5,tr_123456,,\n2,4,2027-06-01,5,tr_123456,,\n"),
			"duplicate-payment 5.00 [payments.csv:2 payments.csv:3]"},
		"few adjustments":    {paid("9", gifts(9, "a")), ""},
		"even adjustments":   {paid("22", gifts(12, "a")+gifts(10, "b")), ""},
		"a yearly plan":      {used("year", "2026-06-21", "100", online), ""},
		"six months at once": {used("home", "2027-01-01", "60", online), ""},
		"a moved expiry":     {used("home", "2027-03-01", "10", online), "online-not-billed 30.00 [subscriptions.csv:4 sessions.csv:4]"},
		"a lost Stop": {used("home", "2027-06-01", "10", "cy,2027-02-01,2027-02-02,\ncy,2027-01-01,,\n"),
			"billed-never-online 10.00 [subscriptions.csv:4 sessions.csv:4]"},
		"an unknown login": {rows{"sessions": online + "gone,2027-01-01,2027-01-02,\n"}, "online-not-billed 8.33 [sessions.csv:4]"},
		"a MAC spelt otherwise": {rows{"sessions": "ben,2027-06-10,,0200.0000.0001\n"},
			"shared-mac 10.00 [subscriptions.csv:2 sessions.csv:2 subscriptions.csv:3 sessions.csv:4]"},
		"an address as caller": {rows{"sessions": "ann,2027-06-10,,192.168.100.100\n"}, ""},
		"bad rows": {rows{"accounts": "1,1,7,,\n3,1,much,,\n", "subscriptions": "3,9,home,cy,,\n"},
			"bad-row 7.00 [accounts.csv:4]; bad-row 0.00 [accounts.csv:5]; bad-row 0.00 [subscriptions.csv:4]"},
	} {
		var got []string
		for _, f := range checked(t, c.rows).Findings {
			got = append(got, fmt.Sprintf("%s %v %v", f.Rule, f.Amount, f.Rows))
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAWaiverDoesNotCoverAnotherGap(t *testing.T) {
	key := func(accounts string) string { return checked(t, rows{"accounts": accounts}).Findings[0].Key }
	if first := key("3,1,5,,\n"); first != key("4,1,0,,\n3,1,5,,\n") || first == key("3,1,500,,\n") {
		t.Error("the key must follow the gap, and not the line")
	}
}

func TestWorkbookKeepsTextAsText(t *testing.T) {
	var out bytes.Buffer
	if err := check.WriteXLSX(&out, checked(t, rows{"accounts": "=1+1,1,2.50,,\n"})); err != nil {
		t.Fatal(err)
	}
	book, err := excelize.OpenReader(&out)
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	got, _ := book.GetRows("Sheet1")
	want := []string{"critical", "Balance differs from its history", "2.5", "EUR", "balance less history", "=1+1", "accounts.csv:4"}
	if formula, _ := book.GetCellFormula("Sheet1", "F2"); formula != "" || !slices.Equal(got[1][:7], want) || got[2][0] != "not checked" {
		t.Errorf("got %q", got)
	}
}
