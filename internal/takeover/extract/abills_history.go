package extract

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// opening is an account's first payment or first fee, with the balance before and after it.
type opening struct {
	at            time.Time
	before, after money.Amount
}

// abillsFee tells the periodic fees of a user's services apart.
type abillsFee struct {
	plan   string // empty if the description names none
	amount money.Amount
}

// A fee's description is "MODULE: PERIOD PLAN (TP_ID) …" in the site's language. Other fees have the same method.
var (
	feeModule  = regexp.MustCompile(`^(iptv|tv|тв|тб|телеви[а-я]*|телеба[а-я]*|abon|voip|cams|ureports|sharing|storage)(:|$| )`)
	feePlan    = regexp.MustCompile(`\((\d+)\)`)
	feeNotPlan = regexp.MustCompile(`^(\pL+: *)?(hold.?up|приостанов|призупин|fine|пеня|штраф|turbo|турбо|min.* use|минимальн|мінімальн)`)
	feeOfStart = regexp.MustCompile(`^(\pL+: *)?(\$lang\{)?(activat|активац)`)
)

// kindOfFee returns fee for a row that pays for a period of internet service, and the plan that it names.
func (a *abills) kindOfFee(method, description string, amount money.Amount) (kind, plan string) {
	text := strings.ToLower(description)
	if all := feePlan.FindAllStringSubmatch(text, -1); all != nil {
		plan = all[len(all)-1][1]
	}
	switch starts := feeOfStart.MatchString(text) || method == "3"; {
	case feeModule.MatchString(text), feeNotPlan.MatchString(text), a.otherPlans[plan] && !strings.HasPrefix(text, "internet"):
		return "other", ""
	case starts && a.termPrices[amount]:
	case starts, slices.Contains([]string{"0", "2", "4", "5"}, method): // single, fine, transfer, credit
		return "other", ""
	}
	return "fee", plan
}

// lastFee is when a service was last charged. Among several of a user, a fee is known by its plan or else its amount.
func (u *abillsUser) lastFee(v *abillsService) (last time.Time) {
	for fee, at := range u.fees {
		if at.After(last) && (u.services == 1 || fee.plan == v.Plan || fee.plan == "" && (fee.amount == v.fee || v.plan.daily && fee.amount < v.fee)) {
			last = at
		}
	}
	return last
}

// readMoney reads payments and fees. Sites delete old rows, so the earlier balance is the one before the first row.
func (a *abills) readMoney() {
	admins := a.names("admins", "aid", "id")
	payments, fees := map[string]opening{}, map[string]opening{}
	accept := func(r *row, firsts map[string]opening, at time.Time, change money.Amount) bool {
		bill := r.raw("bill_id")
		if a.bonus[bill] != "" {
			r.reject("it belongs to a bonus balance")
		}
		if _, seen := firsts[bill]; !seen {
			before := r.amount("last_deposit")
			firsts[bill] = opening{at, before, before + change}
		}
		return r.ok(cmp.Or(a.bonus[bill], bill), change)
	}
	methods := map[string]string{
		"0": "cash", "1": "bank", "2": "other", "3": "card", "4": "bonus", "5": "adjustment", "6": "adjustment",
		"7": "transfer", "8": "adjustment",
	}
	names := a.names("payments_type", "id", "name")
	for r := range a.rows("payments", "id bill_id date sum | last_deposit method ext_id dsc aid") {
		p := pack.Payment{Origin: r.origin(), ID: r.key(), Account: r.raw("bill_id"), Time: r.time("date"), Amount: r.amount("sum"),
			Method: methods[r.raw("method")], Reference: r.text("ext_id"), Employee: employee(r, "aid", admins), Note: r.remark("dsc")}
		if accept(r, payments, p.Time, p.Amount) {
			if name := names[r.raw("method")]; p.Method == "" {
				a.classify(&p, name, cmp.Or(name, r.raw("method")))
			}
			a.payment(p)
		}
	}
	for r := range a.rows("fees", "id uid bill_id date sum | last_deposit method dsc aid") {
		c := pack.Charge{Origin: r.origin(), ID: r.key(), Account: r.raw("bill_id"), Time: r.time("date"), Amount: r.amount("sum"),
			Employee: employee(r, "aid", admins), Note: r.remark("dsc")}
		u, fee := a.user(r), abillsFee{amount: c.Amount}
		if c.Kind, fee.plan = a.kindOfFee(r.raw("method"), c.Note, c.Amount); c.Kind == "fee" && c.Amount >= 0 && c.Time.After(u.fees[fee]) {
			if u.fees == nil {
				u.fees = map[abillsFee]time.Time{}
			}
			u.fees[fee] = c.Time
		}
		if accept(r, fees, c.Time, -c.Amount) {
			a.charge(c)
		}
	}
	for _, account := range a.order {
		first, paid := payments[account.ID]
		if fee, charged := fees[account.ID]; charged && (!paid || fee.at.Before(first.at) || fee.at.Equal(first.at) && fee.before != first.after) {
			first = fee
		}
		account.Before, a.first[account.ID] = a.sum(account.Before, first.before), first.at
	}
}

// employee returns the login of the employee in a column, or the number of one who has been deleted.
func employee(r *row, column string, logins map[string]string) string {
	if !r.set(column) {
		return ""
	}
	return cmp.Or(logins[r.raw(column)], "#"+r.raw(column))
}

// readNetwork reads the NAS and the sessions. A session's cost is debited without a row in fees.
func (a *abills) readNetwork() {
	addresses := map[string]string{}
	for r := range a.optional("nas", "id ip | name nas_type mng_password disable") {
		if addresses[r.key()] = r.address("ip"); r.set("disable") {
			r.reject("the NAS is disabled")
		}
		a.nas(r, pack.NAS{Name: r.text("name"), Address: r.address("ip"), Secret: a.secret(r, "mng_password"), Vendor: r.text("nas_type")})
	}
	log, online := "internet_log", "internet_online"
	if a.old {
		log, online = "dv_log", "dv_calls"
	}
	for r := range a.optional(log, "acct_session_id uid start duration sent recv | acct_input_gigawords acct_output_gigawords sum bill_id nas_id ip cid") {
		u := a.user(r)
		s := pack.Session{ID: r.text("acct_session_id"), Login: cmp.Or(u.sessionLogin, u.login, "uid:"+r.raw("uid")), Start: r.time("start"),
			UpBytes: r.bytes("sent", "acct_output_gigawords"), DownBytes: r.bytes("recv", "acct_input_gigawords"),
			NAS: addresses[r.raw("nas_id")], Address: r.address("ip"), MAC: r.text("cid")}
		if !s.Start.IsZero() {
			s.Stop = s.Start.Add(time.Duration(r.number("duration")) * time.Second)
		}
		if cost := r.amount("sum"); cost != 0 {
			bill := cmp.Or(r.raw("bill_id"), u.account)
			if s.Stop.Before(a.first[bill]) {
				a.accounts[bill].Before += cost // the balance before the first row is already without it
			}
			a.charge(pack.Charge{Origin: r.origin(), ID: join(":", "session", r.raw("uid"), s.ID, strconv.FormatInt(s.Start.Unix(), 10)),
				Account: bill, Time: s.Stop, Amount: cost, Kind: "usage"})
		}
		a.session(r, s, time.Time{})
	}
	for r := range a.optional(online, "acct_session_id user_name started | uid lupdated nas_ip_address framed_ip_address cid guest") {
		if r.set("guest") {
			a.note("Running guest sessions are not read: they give no service.")
			continue
		}
		a.session(r, pack.Session{ID: r.text("acct_session_id"), Login: cmp.Or(a.user(r).sessionLogin, r.text("user_name")), Start: r.time("started"),
			NAS: r.address("nas_ip_address"), Address: r.address("framed_ip_address"), MAC: r.text("cid")}, r.unix("lupdated"))
	}
}
