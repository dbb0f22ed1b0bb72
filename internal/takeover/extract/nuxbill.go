package extract

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/oldreply"
	"meridian/internal/takeover/pack"
)

// nuxBill reads phpNuxBill. A customer has one account and one subscription, with the same id.
type nuxBill struct {
	*extraction
	plans      map[string]nuxPlan
	byUsername map[string]string
	fields     map[string]*map[string]string // own fields, by customer
	noBalance  bool                          // the site renews nobody from the balance
	taxPercent money.Amount                  // that a sale adds to a plan's price
}

type nuxPlan struct {
	pack.Plan
	tax          money.Amount // in Price
	sessions     int64
	reply        []oldreply.Pair
	postpaid     bool
	kind, device string // kind is PPPOE, VPN or Hotspot
	afterExpiry  string // the plan that an expired customer is put on
}

type nuxRecharge struct {
	pack.Origin
	plan  string
	until time.Time
	on    bool
}

func readNuxBill(x *extraction) {
	x.begin(pack.Branch{})
	n := &nuxBill{extraction: x, plans: map[string]nuxPlan{}, byUsername: map[string]string{},
		fields: map[string]*map[string]string{}}
	n.readSettings()
	n.readPlans()
	n.readCustomers()
	n.readMoney()
	for r := range x.optional("tbl_voucher", "id id_plan status") {
		if !r.set("status") {
			x.leaveOut(r.origin(), "", n.plans[r.raw("id_plan")].Price, "the voucher is unused, and may have been sold")
		}
	}
	for r := range x.optional("tbl_routers", "id name") {
		r.reject("router %q was managed through its API: turn on its RADIUS client, and register it as a NAS", r.text("name"))
	}
	readRADIUSNetwork(x, func(pack.Session, int64) {})
}

func (n *nuxBill) readSettings() {
	settings := map[string]string{}
	for r := range n.optional("tbl_appconfig", "id setting value") {
		settings[r.raw("setting")] = r.raw("value")
	}
	if value, has := settings["enable_balance"]; has {
		n.noBalance = value != "yes"
	}
	if settings["enable_tax"] != "yes" {
		return
	}
	rate := settings["tax_rate"]
	if rate == "custom" {
		rate = settings["custom_tax_rate"]
	}
	percent, ok := n.amount(rate)
	if !ok || percent < 0 || percent > 100*unit {
		n.fail(fmt.Errorf("tax_rate in tbl_appconfig is %.40q: set a percentage in phpNuxBill's settings", rate))
	}
	n.taxPercent = percent
}

// renewsItself reports whether cron.php renews a customer's plan from the balance. Unlike a sale, that adds no tax.
func (n *nuxBill) renewsItself(customer *row) bool {
	return !n.noBalance && customer.raw("auto_renewal") != "0"
}

func (n *nuxBill) readPlans() {
	speeds, factors := map[string]speed{}, map[string]int64{"Kbps": 1, "Mbps": 1000}
	bursts := map[string]string{}
	for r := range n.optional("tbl_bandwidth", "id rate_down rate_down_unit rate_up rate_up_unit | burst") {
		down, up := factors[r.raw("rate_down_unit")], factors[r.raw("rate_up_unit")]
		if s := (speed{down: r.number("rate_down") * down, up: r.number("rate_up") * up}); down*up != 0 && r.ok("", 0) {
			speeds[r.key()] = s
		}
		bursts[r.key()] = r.text("burst")
	}
	units := map[string]string{"Mins": "minute", "Hrs": "hour", "Days": "day", "Months": "month", "Period": "month"}
	for r := range n.rows("tbl_plans",
		"id name_plan price validity validity_unit | type typebp id_bw prepaid shared_users device is_radius plan_expired pool") {
		s, known := speeds[r.raw("id_bw")]
		p := nuxPlan{sessions: r.number("shared_users"), postpaid: r.raw("prepaid") == "no", kind: r.raw("type"),
			device: r.raw("device"), afterExpiry: r.raw("plan_expired"),
			Plan: pack.Plan{Origin: r.origin(), ID: r.key(), Name: r.text("name_plan"), Price: r.amount("price"),
				Period: period(r.number("validity"), units[r.raw("validity_unit")]), DownKbps: s.down, UpKbps: s.up, SpeedUnknown: !known}}
		if p.device == "" && r.set("is_radius") {
			p.device = "Radius"
		}
		if p.kind != "Hotspot" {
			p.sessions = 0
		}
		if known {
			limit := fmt.Sprintf("%dk/%dk %s", s.up, s.down, bursts[r.raw("id_bw")])
			p.reply = []oldreply.Pair{{Name: "Mikrotik-Rate-Limit", Value: strings.TrimSpace(limit)}}
		}
		if pool := r.text("pool"); pool != "" && p.kind != "Hotspot" {
			p.reply = append(p.reply, oldreply.Pair{Name: "Framed-Pool", Value: pool})
		}
		if p.kind != "Balance" {
			p.tax = n.price(p.Price, n.taxPercent) - p.Price
			p.Price += p.tax
			p.TaxRate = taxRate(n.taxPercent)
		}
		n.plans[p.ID] = p
		if p.kind == "Balance" || !r.ok("", 0) { // a Balance plan is an amount to top up by
			continue
		}
		if write(n.extraction, p.Plan); r.raw("typebp") == "Limited" {
			n.changed(p.Origin, "", limitsDropped)
		}
		if r.set("plan_expired") {
			n.changed(p.Origin, "", "expired customers were put on plan %s, and will be refused: set up a walled garden", p.afterExpiry)
		}
		if !slices.Contains([]string{"", "Radius", "RadiusRest", "MikrotikPppoe", "MikrotikVpn", "MikrotikHotspot"}, p.device) {
			n.changed(p.Origin, "", "the device %q is unknown, so credentials were chosen by the plan's type", p.device)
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
			n.leaveOutFee(other.Origin, id, n.plans[other.plan].Price, "customer %s has another running plan, and a login can have only one", id)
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
			n.keepField(r, id, name)
			continue
		}
		each, count, instalments := strings.Cut(r.raw("field_value"), ":")
		amount, ok := n.amount(each)
		switch left, err := strconv.ParseUint(count, 10, 16); {
		case !ok || instalments && err != nil:
			n.leaveOut(r.origin(), id, 0, "the field %q is not an amount", name)
		case amount == 0 || instalments && left == 0:
		case name == "Invoice":
			n.leaveOutFee(r.origin(), id, amount, "the next postpaid bill is not in the balance")
		case instalments:
			n.leaveOutFee(r.origin(), id, n.times(amount, money.Amount(left), 1), "%d instalments of %q are still to be charged", left, name)
		default:
			extras[id] += amount
		}
	}
	return extras
}

// keepField makes an own field of a customer's field. Expired Date is a rule of billing, which a text would not keep.
func (n *nuxBill) keepField(r *row, customer, name string) {
	if name == "Expired Date" || sqlName(name) == "" {
		n.changed(r.origin(), customer, "the field %q is not carried over", name)
		return
	}
	if n.fields[customer] == nil {
		n.fields[customer] = &map[string]string{}
	}
	(*n.fields[customer])[sqlName(name)] = r.remark("field_value")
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
			Address: join(", ", r.text("address"), r.text("city")), Since: r.time("created_at"), Fields: n.fields[id]}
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
			PaidUntil: recharge.until, Since: c.Since, Sessions: plan.sessions, Reply: oldreply.Format(plan.reply)}
		n.vote("", s.Reply)
		n.setCredentials(r, &s, plan)
		if extras[id] != 0 {
			s.Price = new(plan.Price + extras[id])
		}
		if plan.tax != 0 && n.renewsItself(r) {
			n.problem(pack.Problem{Origin: c.Origin, Account: id, Amount: plan.tax, Carried: true, ChangesBill: true,
				What: "the price has the tax of a sale, which automatic renewals did not add: announce it, or set the subscription's price"})
		}
		answer := n.judge(r, &s, recharge, balance)
		n.subscription(s, answer)
	}
	for _, id := range sortedKeys(recharges) {
		n.leaveOut(recharges[id].Origin, "", 0, "the plan belongs to no customer, as with a voucher login")
	}
}

// setCredentials follows the plan's device. Radius has the PPPoE password but never the PPPoE name, and a hotspot neither.
func (n *nuxBill) setCredentials(r *row, s *pack.Subscription, p nuxPlan) {
	ppp := p.kind == "PPPOE" || p.kind == "VPN" || p.kind == "" && r.raw("service_type") != "Hotspot"
	switch p.device {
	case "MikrotikPppoe", "MikrotikVpn":
		ppp = true
	case "MikrotikHotspot":
		ppp = false
	case "Radius":
		ppp = p.kind == "PPPOE"
	case "RadiusRest":
		if r.raw("pppoe_username")+r.raw("pppoe_password") != "" {
			n.changed(s.Origin, s.Account,
				"RadiusRest accepted both the portal's and the PPPoE credentials, and only those of the plan's type are carried over")
		}
	}
	if !ppp {
		return
	}
	if s.Password, s.Address = cmp.Or(r.raw("pppoe_password"), s.Password), r.address("pppoe_ip"); p.device != "Radius" {
		s.Login = cmp.Or(r.login("pppoe_username"), s.Login)
	}
}

// judge sets a subscription's status, and returns the old answer. cron.php renews a plan only at the moment of its expiry.
func (n *nuxBill) judge(r *row, s *pack.Subscription, recharge nuxRecharge, balance money.Amount) pack.Access {
	plan, status := n.plans[s.Plan], cmp.Or(r.text("status"), "Active")
	price, manual := *cmp.Or(s.Price, &plan.Price), !n.renewsItself(r)
	if !slices.Contains([]string{"Active", "Banned", "Disabled", "Inactive", "Limited", "Suspended"}, status) {
		n.changed(s.Origin, s.Account, "the status %.40q is unknown, and was read as blocked", status)
	}
	s.Status = "blocked"
	switch running := recharge.until.After(n.At); {
	case status != "Active":
		return pack.Access{Reason: "the customer's status is " + status}
	case s.Plan == "":
		return pack.Access{Reason: "the customer has no plan"}
	case !recharge.on && running:
		return pack.Access{Reason: "the plan was deactivated"}
	case !running:
		if s.Status = "active"; (manual || !recharge.on) && (plan.postpaid || balance >= price) {
			s.Status = "paused" // or the cut-over would renew it
		}
		if next, has := n.plans[plan.afterExpiry]; has {
			return pack.Access{
				Answer: pack.Accept, Reason: "the plan has expired, and its plan for that applies",
				DownKbps: next.DownKbps, UpKbps: next.UpKbps, SpeedUnknown: next.SpeedUnknown,
			}
		}
		return pack.Access{Reason: "the plan has expired"}
	}
	answer := pack.Access{DownKbps: plan.DownKbps, UpKbps: plan.UpKbps, SpeedUnknown: plan.SpeedUnknown, EndsAt: recharge.until}
	switch s.Status = "active"; {
	case !manual:
		answer.EndsAt = time.Time{}
		n.runOut(balance, renewal{next: recharge.until, period: plan.Period, price: price, ends: &answer.EndsAt})
	case price == 0:
		s.EndsAt = recharge.until
	case balance >= price:
		n.changed(s.Origin, s.Account, "automatic renewal was off, and the plan will now renew from the balance")
	}
	return answer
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
		p := pack.Payment{Origin: r.origin(), ID: r.key(), Account: n.accountOf(r),
			Time: r.dateAndTime("recharged_on", "recharged_time"), Amount: r.amount("price"),
			Employee: employee(r, "admin_id", staff), Note: join(", ", r.text("invoice"), r.text("plan_name"))}
		if !r.ok(p.Account, 0) {
			continue
		}
		gateway, channel, _ := strings.Cut(method, " - ")
		fromBalance := strings.EqualFold(gateway, "Balance") || strings.EqualFold(gateway, "Recharge Balance") || strings.EqualFold(channel, "Balance")
		if p.Amount != 0 && (topUp || !fromBalance) {
			if methodOf(gateway) != "" && !strings.EqualFold(gateway, "Deposit") {
				method = gateway // the rest is a clerk's name or a voucher's code
			}
			n.classify(&p, method, gateway)
			n.payment(p)
		}
		if !topUp {
			n.charge(pack.Charge{
				Origin: p.Origin, ID: p.ID, Account: p.Account, Subscription: p.Account, Time: p.Time, Amount: p.Amount,
				Kind: "fee", Employee: p.Employee, Note: p.Note,
			})
		}
	}
	signs := map[string]money.Amount{"Send Balance": -1, "Receive Balance": 1, "Send Plan": -1, "Received Plan": 1} // a gift pays the receiver's charge
	for r := range n.optional("tbl_payment_gateway", "id username plan_name price paid_date status | user_id payment_channel") {
		if sign := cmp.Or(signs[r.raw("payment_channel")], signs[r.raw("plan_name")]); sign != 0 && r.raw("status") == "2" {
			p := pack.Payment{
				Origin: r.origin(), ID: "transfer-" + r.key(), Account: n.accountOf(r), Time: r.time("paid_date"),
				Amount: sign * r.amount("price"), Method: "transfer",
			}
			if r.ok(p.Account, 0) {
				n.payment(p)
			}
		}
	}
}
