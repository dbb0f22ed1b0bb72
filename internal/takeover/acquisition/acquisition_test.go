//meridian:norace
package acquisition_test

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/acquisition"
	"meridian/internal/takeover/check"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/sample"
)

var at = time.Date(2026, 12, 30, 0, 0, 0, 0, time.UTC)

func read(t *testing.T, file *bytes.Buffer, written error) *pack.Package {
	p, err := pack.Read(bytes.NewReader(file.Bytes()), int64(file.Len()))
	if err != nil || written != nil {
		t.Fatal(written, err)
	}
	return p
}

func copyRows[T pack.Row](t *testing.T, w *pack.Writer, p *pack.Package, wanted func(T) bool) {
	for row := range pack.Rows[T](t.Context(), p) {
		if wanted(row) {
			pack.Add(w, row)
		}
	}
}

// withDefectsOf returns the statement of the sample in which only some accounts have their defects.
func withDefectsOf(t *testing.T, accounts ...string) acquisition.Figures {
	var mixed bytes.Buffer
	w := pack.NewWriter(&mixed, pack.Branch{Name: "North", Currency: "EUR", Zone: "UTC", ExtractedAt: at,
		HistoryFrom: at.AddDate(0, -3, -29)})
	for _, clean := range []bool{true, false} {
		var file bytes.Buffer
		_, err := sample.Write(&file, "package", sample.Options{Subscribers: 30, At: at, Clean: clean})
		p, wanted := read(t, &file, err),
			func(id string) bool { return slices.Contains(accounts, strings.TrimLeft(id, "u0")) != clean }
		copyRows(t, w, p, func(pack.Plan) bool { return clean })
		copyRows(t, w, p, func(pack.BankAccount) bool { return clean })
		copyRows(t, w, p, func(r pack.Customer) bool { return wanted(r.ID) })
		copyRows(t, w, p, func(r pack.Account) bool { return wanted(r.ID) })
		copyRows(t, w, p, func(r pack.Subscription) bool { return wanted(r.ID) })
		copyRows(t, w, p, func(r pack.Payment) bool { return wanted(r.Account) })
		copyRows(t, w, p, func(r pack.Charge) bool { return wanted(r.Account) })
		copyRows(t, w, p, func(r pack.Session) bool { return wanted(r.Login) })
	}
	figures, err := acquisition.OfPackage(t.Context(), read(t, &mixed, w.Close()), "hash", acquisition.QualifyingRule{})
	if err != nil {
		t.Fatal(err)
	}
	return figures
}

// changes lists the figures that differ, apart from the check's.
func changes(from, to map[string]string) string {
	var list []string
	for _, key := range slices.Sorted(maps.Keys(to)) {
		before, _ := money.Parse(cmp.Or(from[key], "0"))
		if after, _ := money.Parse(to[key]); after != before && !strings.Contains(key, "-") {
			list = append(list, strings.TrimSuffix(fmt.Sprint(key, " ", after-before), ".00"))
		}
	}
	return strings.Join(list, ", ")
}

// Ten subscribers pay each of 12, 18 and 30 a month. Each has paid four fees and 12 more from September to November,
// has one fee and those 12 left, and has two days of December to come.
func TestEachPlantedDefectChangesTheFiguresByItsAmount(t *testing.T) {
	clean := withDefectsOf(t).Values
	if got, want := changes(nil, clean), "agreed 600, charged 600, claimed 30, collected 600, listed 600, months 3, prepaid 960, "+
		"qualifying 30, qualifying_fees 600, received 920, services 30, unserved 40, unserved_days 60"; got != want {
		t.Errorf("the clean sample has\n%s, want\n%s", got, want)
	}
	for _, c := range []struct{ rule, accounts, finding, want string }{
		{check.OnlineNotBilled, "12", "120.00", "charged -30, collected -30, not_paying 1, prepaid -42, qualifying -1, " +
			"qualifying_fees -30, received -44, unserved -2, unserved_days -2"},
		{check.BilledNeverOnline, "13", "12.00", "offline 1, qualifying -1, qualifying_fees -12"},
		{check.BelowListPrice, "14", "9.00",
			"agreed -9, charged -9, collected -9, prepaid 36, qualifying_fees -9, unserved -0.60"},
		{check.EndlessCredit, "15", "9999.00", ""},
		{check.SpeedAbovePlan, "16", "18.00", ""},
		{check.EndlessFreePeriod, "17", "18.00",
			"agreed -18, charged -18, collected -18, free 1, prepaid -30, qualifying -1, " +
				"qualifying_fees -18, received -28, unserved -1.20, unserved_days -2"},
		{check.BalanceMismatch, "18", "250.00", "prepaid 250"},
		{check.DuplicatePayment, "19", "500.00", "prepaid 1000, received 333.33"},
		{check.PaymentToClosed, "22", "40.00", "agreed -12, charged -12, claimed -1, collected -12, listed -12, prepaid 16, " +
			"qualifying -1, qualifying_fees -12, received -6.67, services -1, unserved -0.80, unserved_days -2"},
		{check.PaymentToUnknown, "9999999", "60.00", ""},
		{check.ForeignBankAccount, "24", "120.00", "prepaid 120, received 40"},
		{check.AdjustmentCluster, "25", "180.00", "prepaid 180"},
		{check.TestAccount, "26", "18.00", "qualifying -1, qualifying_fees -18, test 1"},
		{check.SharedMAC, "27 28", "12.00", "duplicate 1, qualifying -1, qualifying_fees -12"},
		{check.SharedAddress, "29 30", "30.00", "duplicate 1, qualifying -1, qualifying_fees -30"},
	} {
		figures := withDefectsOf(t, strings.Fields(c.accounts)...)
		if got, finding := changes(clean, figures.Values), figures.Values[c.rule+"/amount"]; got != c.want || finding != c.finding {
			t.Errorf("%s is worth %s, want %s; it changes\n%s, want\n%s", c.rule, finding, c.finding, got, c.want)
		}
		if text := acquisition.NewDocument([]acquisition.Figures{figures}, "en", nil).Text(strings.TrimSpace); strings.Contains(text, "u0000") {
			t.Errorf("the statement names a login:\n%s", text)
		}
	}
}

func TestDebtChurnAndTax(t *testing.T) {
	const fee = 12 * money.Micro
	first := func(month time.Month) int64 { return time.Date(2026, month, 1, 0, 0, 0, 0, time.UTC).Unix() }
	b := acquisition.NewBook(acquisition.Figures{Currency: "EUR", At: at,
		Rule: acquisition.QualifyingRule{TaxPercent: "20", Claimed: 9}}, time.UTC)
	b.NoSessions = true
	monthly := acquisition.Service{List: fee, Price: fee, Period: acquisition.Month}
	// One owes four fees and 5 more. One has paid two fees of four. One's fees are covered by a bonus.
	for _, c := range []struct {
		balance, credit money.Amount
		method          string
	}{{-4*fee - 5*money.Micro, 0, "cash"}, {-2 * fee, 2 * fee, "cash"}, {0, 4 * fee, "bonus"}} {
		a := &acquisition.Account{Balance: c.balance, Services: []acquisition.Service{monthly}}
		for month := time.September; month <= time.December; month++ {
			b.Charge(a, first(month), fee, true)
		}
		b.Payment(a, first(time.November), c.credit, c.method)
		b.Add(a)
	}
	b.Add(&acquisition.Account{Services: []acquisition.Service{{Closed: true, Ended: first(time.October)}}})
	if got, want := changes(nil, b.Close().Values), "agreed 30, charged 30, churn 10, claimed 9, collected 6.67, debt 77, debt_30 24, "+
		"debt_60 24, debt_90 12, debt_older 12, debt_undated 5, left 1, listed 30, months 3, not_paying 1, overdue 1, qualifying 1, "+
		"qualifying_fees 10, received 6.67, services 3, unserved 2.40, unserved_days 6"; got != want {
		t.Errorf("got\n%s, want\n%s", got, want)
	}
}

func TestAMonthIsThatOfRecurringRevenue(t *testing.T) {
	b := acquisition.NewBook(acquisition.Figures{Currency: "EUR", At: at}, time.UTC)
	const fee = 12 * money.Micro
	b.Add(&acquisition.Account{Services: []acquisition.Service{{List: fee, Price: fee, Period: acquisition.Day}}})
	if got := changes(nil, b.Close().Values); !strings.Contains(got, "listed 365,") {
		t.Errorf("12.00 a day is 365.00 a month, but the figures are %s", got)
	}
}
