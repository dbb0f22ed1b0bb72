package extract

import (
	"cmp"
	"strconv"
	"time"

	"meridian/internal/branch/pack"
	"meridian/internal/money"
)

// opening is an account's first payment or first fee, with the balance before and after it.
type opening struct {
	at            time.Time
	before, after money.Amount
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
	methods := map[string]string{"0": "cash", "1": "bank", "3": "card", "4": "bonus", "5": "adjustment", "6": "adjustment", "7": "transfer", "8": "adjustment"}
	for r := range a.rows("payments", "id bill_id date sum | last_deposit method ext_id dsc aid") {
		p := pack.Payment{Origin: r.origin(), ID: r.key(), Account: r.raw("bill_id"), Time: r.time("date"), Amount: r.amount("sum"),
			Method: cmp.Or(methods[r.raw("method")], "other"), Reference: r.text("ext_id"), Employee: employee(r, "aid", admins), Note: r.remark("dsc")}
		if accept(r, payments, p.Time, p.Amount) {
			a.payment(p)
		}
	}
	oneOff := map[string]string{"0": "other", "2": "other", "3": "other", "4": "other", "5": "other"} // single, fine, activation, transfer, credit
	for r := range a.rows("fees", "id uid bill_id date sum | last_deposit method dsc aid") {
		c := pack.Charge{Origin: r.origin(), ID: r.key(), Account: r.raw("bill_id"), Time: r.time("date"), Amount: r.amount("sum"),
			Kind: cmp.Or(oneOff[r.raw("method")], "fee"), Employee: employee(r, "aid", admins), Note: r.remark("dsc")}
		if u := a.user(r); c.Kind == "fee" && c.Amount >= 0 && c.Time.After(u.lastFee) {
			u.lastFee = c.Time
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
