package moneytest

import (
	"fmt"
	"strings"
	"time"
)

// This file has the givenBackCases whose contracts come from another billing system, on 10 April.

// importedContracts has a login, whose first word is its account, and then the columns of subscriptions.csv.
const importedContracts = `login,plan,paid_until,status,discount_percent,discount_amount,discount_until,paused_until,ends_at,term_until
tie,odd,2028-01-01,,50,,,,,
both,whole,2028-04-14,,10,2.40,2028-04-15,,,
free,annual,2028-04-14,,100,,,,,
over,whole,2028-04-14,,50,,2028-04-14,,,
halved,whole,2028-05-01,,50,,2028-04-05,,,
frozen,whole,2028-02-01,paused,,,,,,
frozen-tv,channels,2028-02-01,paused,,,,,,
away,whole,2028-02-01,paused,,,,2028-04-13,,
ahead,whole,2028-05-01,paused,,,,2028-04-13,,
cut,whole,2028-04-01,suspended,,,,,,
early,whole,2028-04-01,suspended,,,,,,
notice,whole,2028-04-14,,,,,,2028-04-14,
notice-tv,channels,2028-04-14,,,,,,2028-04-14,
down,unused,2028-04-14,,,,,,,
up,unused,2028-05-01,,,,,,,
installed,unused,2028-04-25,,,,,,,
dated,home,2028-04-14,,,,,,,
bound,whole,2028-05-01,,,,,,,2029-01-01
undone,whole,2028-05-01,,50,,,,2028-06-01,2029-01-01`

func (w givenBackCases) importContracts() {
	const monthly = "price: 36.00, every: month"
	for id, fee := range map[string]string{"whole": monthly, "odd": "price: 40.65, every: month", "annual": "price: 360, every: year"} {
		w.post("/v1/offerings", feePlanIn("UTC", id, fee))
	}
	w.post("/v1/offerings", feePlanIn("UTC", "channels", "price: 6.00, every: month")+"requires: [whole]\n")
	rows := strings.Split(importedContracts, "\n")
	tables := map[string]string{
		"branch":        "name,currency,time_zone,extracted_at\nterms,EUR,UTC," + april(10, 3, 0).Format(time.RFC3339) + "\n",
		"plans":         "id,price\nwhole,36\nodd,40.65\nannual,360\nchannels,6\nunused,36\nhome,36\n",
		"customers":     "id,name,email\n",
		"accounts":      "id,customer,balance,postpaid,credit_limit\n",
		"subscriptions": "id,account,password,since,exit_fee,exit_fee_declines," + rows[0] + "\n",
		"invoices": "id,account,date,due,total,open\n1,cut,2028-03-01,2028-03-15,36,36\n" +
			"2,cut,2028-04-01,2028-04-30,36,36\n3,early,2028-04-01,2028-04-15,36,36\n",
	}
	for _, row := range rows[1:] {
		login, _, _ := strings.Cut(row, ",")
		account, _, addOn := strings.Cut(login, "-")
		tables["subscriptions"] += fmt.Sprintf("%s,%s,secret,2028-01-01,120,yes,%s\n", login, account, row)
		if !addOn {
			tables["customers"] += fmt.Sprintf("%s,%[1]s,%[1]s@old.example\n", account)
			tables["accounts"] += fmt.Sprintf("%s,%[1]s,%d,yes,500\n", account, map[string]int{"cut": -72, "early": -36}[account])
		}
	}
	for _, step := range []string{
		"create terms --region main", "upload terms " + w.writePackage(tables),
		"map terms --plan whole=whole --plan odd=odd --plan annual=annual --plan channels=channels" +
			" --plan unused=unused --plan home=home", "check terms",
		"wave terms --override test --accounts undone", "wave terms --override test --rest",
	} {
		w.run(strings.Fields("ctl branch " + step)...)
	}
	w.settle()
	c, _, account := w.imported("undone")
	c.do("/v1/branches/terms/waves/1/roll-back", object{"reason": "test"}, nil)
	w.settle()
	c.want("the documents and orders after a roll-back", []int{len(c.documents(account)), c.openOrders(account)}, "[0 0]")
	var outbox struct{ Items []object }
	c.get("/v1/sandbox/outbox?limit=200", &outbox)
	for _, message := range outbox.Items {
		if text := fmt.Sprint(message); strings.Contains(text, "old.example") && !strings.Contains(text, "c•••@") {
			w.t.Errorf("the takeover has sent %s", text)
		}
	}
}

func feePlanIn(in, id, fee string) string {
	return strings.Replace(feePlan(id, "{name: fee, "+fee+"}"), zone, in, 1)
}

func (c *customer) openOrders(account string) (n int) {
	var orders struct{ Items []struct{ Account string } }
	c.get("/v1/sales-orders?state=open", &orders)
	for _, o := range orders.Items {
		n += count(o.Account == account)
	}
	return n
}

func (c *customer) state() string {
	var found struct{ Items []struct{ State string } }
	c.get("/v1/subscriptions?login="+c.id, &found)
	return fmt.Sprint(found.Items)
}

// importedPrices runs on 16 April, like the two functions after it.
func (w givenBackCases) importedPrices() {
	for login, want := range map[string]string{
		"tie": "-20.33", "both": "-30.00", "free": "0.00", "over": "-36.00",
		"frozen": "0.00", "away": "-21.60", "ahead": "0.00", "notice": "0.00",
	} {
		c, _, account := w.imported(login)
		c.want("the balance", c.balance(account), want)
	}
	c, service, account := w.imported("free")
	var discounts struct {
		Items []struct{ Live, Endless bool }
	}
	c.get("/v1/subscriptions/"+service.id+"/discounts", &discounts)
	c.want("the discounts", discounts.Items, "[{true true}]")
	c.do("/v1/accounts/"+account+"/invoices", object{}, nil)

	c, service, account = w.imported("halved")
	c.lose(april(12, 0, 0), april(13, 0, 0))
	c.want("a lost day at half price", c.balance(account), "0.60")
	service.changeService(object{"process": "plan_change", "offering": "double", "date": "now"})
	c.want("15 days at 2.40, less 15 at 0.60", c.balance(account), "-26.40")
}

func (w givenBackCases) importedStops() {
	c, service, account := w.imported("frozen")
	c.want("the state and the documents of a pause", []any{c.state(), len(c.documents(account))}, "[[{paused}] 0]")
	c.do("/v1/subscriptions/"+service.id+"/resume", object{}, nil)
	c.want("the plan and its add-on until the billing day", c.balance(account), "-21.00")

	for _, login := range []string{"cut", "early"} { // the second had nothing overdue at the cut-over
		c, _, account = w.imported(login)
		c.post("/v1/accounts/"+account+"/credit-limit", object{"amount": "900"}, nil)
		c.do("/v1/deposits", object{"account": account, "amount": "1", "method": "card"}, nil)
		c.want("the state after a limit and a token payment", c.state(), "[{suspended}]")
		before := c.balance(account)
		c.do("/v1/deposits", object{"account": account, "amount": "35", "method": "card"}, nil)
		c.want("the state and the fee after the overdue debt", []any{c.state(), before + 35*whole - c.balance(account)}, "[[{active}] 18.00]")
	}
}

func (w givenBackCases) importedTerms() {
	c, _, account := w.imported("notice-tv")
	c.want("the state and the open orders after a notice", []any{c.state(), c.openOrders(account)}, "[[{terminated}] 0]")

	c, service, account := w.imported("bound")
	service.changeService(object{"process": "termination", "reason": "moving"})
	c.want("the exit fee for nine of twelve months", c.balance(account), "-90.00")
}

// wantChangeAt changes the plan, and checks the previewed time. That is zero for at once.
func (c *customer) wantChangeAt(offering, date string, want time.Time) {
	c.t.Helper()
	shown := c.changeService(object{"process": "plan_change", "offering": offering, "date": date})
	c.want("the time of the change to "+offering, shown.At.UTC(), want.UTC().String())
}

// changeInImportedDays runs on 12 April. Imported days are not refunded, also on a plan that refunds its own fees.
func (w givenBackCases) changeInImportedDays() {
	_, service, _ := w.imported("down")
	service.wantChangeAt("half", "", april(13, 23, 45))

	_, service, _ = w.imported("dated") // the change must precede a renewal that would not be refunded
	service.wantChangeAt("half", "period_end", april(13, 23, 45))

	w.post("/v1/offerings", outagePlan("half-with-set-up", strings.Replace(monthlyFee, "36", "18", 1))+
		"one_time: [{name: set-up, price: 5, tax: STD}]\n")
	c, service, account := w.imported("installed")
	service.wantChangeAt("half-with-set-up", "now", time.Time{})
	c.want("only the set-up charge", c.balance(account), "-5.00")
	var ahead struct{ Bills []struct{ At time.Time } }
	c.get("/v1/subscriptions/"+service.id+"/timeline", &ahead)
	c.want("the next bill after a set-up charge", ahead.Bills[0].At.UTC().Format(time.DateOnly), "2028-04-25")

	c, service, account = w.imported("up")
	service.wantChangeAt("double", "", time.Time{})
	c.want("19 days at 1.20 more", c.balance(account), "-22.80")
	service.wantChangeAt("unused", "", time.Time{})
	c.want("the balance after changing back", c.balance(account), "0.00")
	service.terminate()
	c.want("the balance after leaving", c.balance(account), "0.00")
}

func (w givenBackCases) afterImportedDays() {
	for _, login := range []string{"down", "dated"} {
		c, _, account := w.imported(login)
		c.want("17 days at 0.60 for "+login, c.balance(account), "-10.20")
	}
}
