package oldisp

import (
	"fmt"
	"strings"
	"time"
)

// Extract says what a package has beyond the present state, the payments and the charges.
type Extract struct {
	Way      bool // how the plans are charged
	History  bool // past plans and freezes
	Sessions bool
}

func (b *Branch) record(table string, row ...any) { b.rows[table] = append(b.rows[table], row) }

func cents(amount int64) string {
	text := fmt.Sprintf("%d.%02d", max(amount, -amount)/100, max(amount, -amount)%100)
	if amount < 0 {
		return "-" + text
	}
	return text
}

// Tables returns a package's files by name, without the extension, as of nine o'clock today.
func (b *Branch) Tables(with Extract) map[string]string {
	var customers, accounts, services, plans [][]any
	for n, a := range b.Accounts {
		customers = append(customers, []any{a.Login, "Customer " + a.Login})
		accounts = append(accounts, []any{a.Login, a.Login, fmt.Sprint(b.Name, "-", 1001+n), cents(a.Balance)})
		services = append(services, []any{a.Login, a.Login, a.Plan, a.Login, "secret", b.status(a), a.paidUntil, a.Next})
		if a.HasTV {
			services = append(services, []any{a.Login + "-tv", a.Login, AddOn, "", "", "active", a.paidTVUntil, ""})
		}
	}
	way := ",,,"
	if with.Way {
		way = map[Way]string{Calendar: "yes,,,yes", Daily: ",yes,,yes", Debt: "yes,,yes,yes"}[b.Way]
	}
	for _, id := range oldPlans() {
		plans = append(plans, []any{id, cents(Prices()[id]), "internet", "", 50_000, 50_000, way})
	}
	plans = append(plans, []any{AddOn, cents(Prices()[AddOn]), "tv", "yes", "", "", way})
	tables := map[string]string{
		"branch": table("name,currency,time_zone,extracted_at,history_from",
			[][]any{{b.Name, "EUR", b.Today.Location(), b.Today.Add(9 * time.Hour), b.began}}),
		"customers":     table("id,name", customers),
		"accounts":      table("id,customer,number,balance", accounts),
		"plans":         table("id,price,service,add_on,down_kbps,up_kbps,calendar,daily,into_debt,whole_months", plans),
		"subscriptions": table("id,account,plan,login,password,status,paid_until,next_plan", services),
		"payments":      table("id,account,time,amount,method", b.rows["payments"]),
		"charges":       table("id,account,subscription,time,amount", b.rows["charges"]),
	}
	if with.History {
		tables["service_history"] = table("subscription,time,plan,status", b.rows["service_history"])
	}
	if with.Sessions {
		tables["sessions"] = table("login,start,stop", b.rows["sessions"])
	}
	return tables
}

func (b *Branch) status(a *Account) string {
	switch {
	case a.Frozen:
		return "paused"
	case b.Online(a):
		return "active"
	}
	return "suspended"
}

// table writes CSV. No cell needs quotes.
func table(header string, rows [][]any) string {
	var out strings.Builder
	out.WriteString(header)
	for _, row := range rows {
		separator := "\n"
		for _, cell := range row {
			if t, ok := cell.(time.Time); ok {
				cell = t.Format(time.RFC3339)
			}
			fmt.Fprint(&out, separator, cell)
			separator = ","
		}
	}
	return out.String() + "\n"
}

// After returns a branch that has run for some days since the 1st of a month.
func After(name string, way Way, accounts int, seed uint64, first time.Time, days int) *Branch {
	b := New(name, way, accounts, seed, first)
	for range days {
		b.Noon()
		b.Midnight()
	}
	return b
}
