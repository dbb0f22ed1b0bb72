package extract

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"meridian/internal/branch/pack"
	"meridian/internal/money"
)

// nuxBill reads phpNuxBill. A customer has one account and one subscription, with the same id.
type nuxBill struct {
	*extraction
	plans      map[string]nuxPlan
	byUsername map[string]string
}

type nuxPlan struct {
	price    money.Amount
	sessions int64
	postpaid bool
}

type nuxRecharge struct {
	pack.Origin
	plan  string
	until time.Time
	on    bool
}

func readNuxBill(x *extraction) {
	x.begin(pack.Branch{})
	n := &nuxBill{x, map[string]nuxPlan{}, map[string]string{}}
	n.readPlans()
	n.readCustomers()
	n.readMoney()
	for r := range x.optional("tbl_voucher", "id id_plan status") {
		if !r.set("status") {
			x.leaveOut(r.origin(), "", n.plans[r.raw("id_plan")].price, "the voucher is unused, and may have been sold")
		}
	}
	for r := range x.optional("tbl_routers", "id name") {
		r.reject("router %q was managed through its API: turn on its RADIUS client, and register it as a NAS", r.text("name"))
	}
	readRADIUSNetwork(x)
}

func (n *nuxBill) readPlans() {
	speeds, factors := map[string][2]int64{}, map[string]int64{"Kbps": 1, "Mbps": 1000}
	for r := range n.optional("tbl_bandwidth", "id rate_down rate_down_unit rate_up rate_up_unit") {
		speeds[r.key()] = [2]int64{r.number("rate_down") * factors[r.raw("rate_down_unit")], r.number("rate_up") * factors[r.raw("rate_up_unit")]}
	}
	units := map[string]string{"Mins": "minute", "Hrs": "hour", "Days": "day", "Months": "month", "Period": "month"}
	for r := range n.rows("tbl_plans", "id name_plan price validity validity_unit | type typebp id_bw prepaid shared_users") {
		speed := speeds[r.raw("id_bw")]
		p := pack.Plan{Origin: r.origin(), ID: r.key(), Name: r.text("name_plan"), Price: r.amount("price"),
			Period: period(r.number("validity"), units[r.raw("validity_unit")]), DownKbps: speed[0], UpKbps: speed[1]}
		n.plans[p.ID] = nuxPlan{p.Price, r.number("shared_users"), r.raw("prepaid") == "no"}
		if r.raw("type") != "Balance" && r.ok("", 0) { // a Balance plan is an amount to top up by
			if write(n.extraction, p); r.raw("typebp") == "Limited" {
				n.changed(p.Origin, "", limitsDropped)
			}
		}
	}
}

// readRecharges returns the plan of each customer: of several, the one that runs longest.
func (n *nuxBill) readRecharges() map[string]nuxRecharge {
	current := map[string]nuxRecharge{}
	for r := range n.rows("tbl_user_recharges", "id customer_id plan_id expiration | time status") {
		id := r.raw("customer_id")
		kept, other := nuxRecharge{r.origin(), r.raw("plan_id"), r.dateAndTime("expiration", "time"), r.raw("status") != "off"}, current[id]
		if other.on && !kept.on || other.on == kept.on && other.until.After(kept.until) {
			kept, other = other, kept
		}
		if current[id] = kept; other.on {
			n.leaveOut(other.Origin, id, n.plans[other.plan].price, "customer %s has another running plan, and a login can have only one", id)
		}
	}
	return current
}

// readExtras returns what each customer pays on top of the plan at every renewal.
func (n *nuxBill) readExtras() map[string]money.Amount {
	extras := map[string]money.Amount{}
	for r := range n.optional("tbl_customers_fields", "id customer_id field_name field_value") {
		id, name := r.raw("customer_id"), r.text("field_name")
		if !strings.HasSuffix(name, "Bill") && name != "Invoice" {
			n.changed(r.origin(), id, "the field %q is not carried over", name)
			continue
		}
		each, count, instalments := strings.Cut(r.raw("field_value"), ":")
		amount, ok := n.amount(each)
		switch left, err := strconv.ParseUint(count, 10, 16); {
		case !ok || instalments && err != nil:
			n.leaveOut(r.origin(), id, 0, "the field %q is not an amount", name)
		case amount == 0 || instalments && left == 0:
		case name == "Invoice":
			n.leaveOut(r.origin(), id, amount, "the next postpaid bill is not in the balance: charge it after the cut-over")
		case instalments:
			n.leaveOut(r.origin(), id, n.times(amount, money.Amount(left), 1), "%d instalments of %q are still to be charged", left, name)
		default:
			extras[id] += amount
		}
	}
	return extras
}

func (n *nuxBill) readCustomers() {
	recharges, extras := n.readRecharges(), n.readExtras()
	for r := range n.rows("tbl_customers", "id username password | pppoe_username pppoe_password pppoe_ip fullname address city district phonenumber email "+
		"balance auto_renewal service_type account_type status created_at") {
		id, recharge, balance := r.key(), recharges[r.key()], r.amount("balance")
		if !r.ok(id, 0) {
			continue
		}
		delete(recharges, id)
		c := pack.Customer{Origin: r.origin(), ID: id, Name: cmp.Or(r.text("fullname"), r.text("username")), Company: r.raw("account_type") == "Business",
			Address: join(", ", r.text("address"), r.text("city")), Since: r.time("created_at")}
		if r.set("phonenumber") {
			c.Phone = r.text("phonenumber")
		}
		if r.raw("email") != "1" { // the column's default
			c.Email = r.text("email")
		}
		write(n.extraction, c)
		plan := n.plans[recharge.plan]
		n.addAccount(pack.Account{Origin: c.Origin, ID: id, Customer: id, Balance: balance, Postpaid: plan.postpaid, Group: r.text("district")})
		n.byUsername[strings.ToLower(r.text("username"))] = id
		s := pack.Subscription{Origin: c.Origin, ID: id, Account: id, Plan: recharge.plan, Login: r.login("username"), Password: r.raw("password"),
			Status: "active", PaidUntil: recharge.until, Since: c.Since, Address: r.address("pppoe_ip"), Sessions: plan.sessions}
		if r.raw("service_type") != "Hotspot" {
			s.Login, s.Password = cmp.Or(r.login("pppoe_username"), s.Login), cmp.Or(r.raw("pppoe_password"), s.Password)
		}
		if extras[id] != 0 {
			s.Price = new(plan.price + extras[id])
		}
		switch manual := r.raw("auto_renewal") == "0"; {
		case s.Plan == "" || cmp.Or(r.raw("status"), "Active") != "Active" || !recharge.on && recharge.until.After(n.At):
			s.Status = "blocked"
		case manual && !recharge.on:
			s.Status = "paused" // or the cut-over would spend the balance
		case manual:
			n.changed(s.Origin, id, "automatic renewal was off, and the plan will now renew from the balance")
		}
		n.subscription(s)
	}
	for _, id := range sortedKeys(recharges) {
		n.leaveOut(recharges[id].Origin, "", 0, "the plan belongs to no customer, as with a voucher login")
	}
}

func (n *nuxBill) accountOf(r *row) string {
	if r.set("user_id") {
		return r.raw("user_id")
	}
	return cmp.Or(n.byUsername[strings.ToLower(r.text("username"))], "login:"+r.text("username"))
}

// readMoney turns a top-up into a payment, a renewal from the balance into a charge, and any other sale into both.
func (n *nuxBill) readMoney() {
	staff := n.names("tbl_users", "id", "username")
	for r := range n.rows("tbl_transactions", "id username price recharged_on method type | user_id recharged_time invoice plan_name admin_id") {
		method, topUp := r.text("method"), r.raw("type") == "Balance"
		p := pack.Payment{Origin: r.origin(), ID: r.key(), Account: n.accountOf(r), Time: r.dateAndTime("recharged_on", "recharged_time"), Amount: r.amount("price"),
			Method: methodOf(method), Employee: employee(r, "admin_id", staff), Note: join(", ", r.text("invoice"), r.text("plan_name"))}
		if !r.ok(p.Account, 0) {
			continue
		}
		gateway, channel, _ := strings.Cut(method, " - ")
		if topUp || !strings.EqualFold(gateway, "Balance") && !strings.EqualFold(channel, "Balance") {
			n.payment(p)
		}
		if !topUp {
			n.charge(pack.Charge{Origin: p.Origin, ID: p.ID, Account: p.Account, Subscription: p.Account, Time: p.Time, Amount: p.Amount, Kind: "fee", Employee: p.Employee, Note: p.Note})
		}
	}
	signs := map[string]money.Amount{"Send Balance": -1, "Receive Balance": 1}
	for r := range n.optional("tbl_payment_gateway", "id username plan_name price paid_date status | user_id") {
		if sign := signs[r.raw("plan_name")]; sign != 0 && r.raw("status") == "2" {
			p := pack.Payment{Origin: r.origin(), ID: "transfer-" + r.key(), Account: n.accountOf(r), Time: r.time("paid_date"), Amount: sign * r.amount("price"), Method: "transfer"}
			if r.ok(p.Account, 0) {
				n.payment(p)
			}
		}
	}
}
