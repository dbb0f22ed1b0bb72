package sample

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"meridian/internal/pure/money"
)

// writeABillS keeps Windows-1251 in latin1 columns, as old sites do. The script needs MariaDB for ENCODE.
func writeABillS(w *script) {
	w.charset = "latin1"
	encode := func(text string) expression { return expression(fmt.Sprintf("ENCODE(X'%X','%s')", text, ABillSKey)) }
	users := w.table("users",
		"uid int PRIMARY KEY, id, password blob, bill_id int, credit double(10,2), credit_date date, reduction double(6,2), reduction_date date, "+
			"deleted int, registration date, gid int, company_id int DEFAULT 0, ext_bill_id int DEFAULT 0, disable int DEFAULT 0")
	people, contacts := w.table("users_pi", "uid int, fio, email, contract_id, address_street"), w.table("users_contacts", "uid int, type_id int, value")
	bills := w.table("bills", "id int PRIMARY KEY, deposit double(15,6), uid int")
	w.table("companies", "id int, name, bill_id int, credit double(8,2)")
	services := w.table("internet_main", "id int, uid int, tp_id int, ip int unsigned, cid, speed int, personal_tp "+
		"double(14,2), activate date, disable int DEFAULT 0, login, password blob")
	plans := w.table("tarif_plans", "tp_id int, id int, module, name, month_fee double(14,2), reduction_fee int, day_fee double(14,2), payment_type int")
	intervals := w.table("intervals", "id int, tp_id int")
	traffic := w.table("trafic_tarifs", "id int, interval_id int, in_speed int, out_speed int, in_price double(13,5), out_price double(13,5)")
	payments := w.table("payments",
		"id int PRIMARY KEY, uid int, bill_id int, date datetime, sum double(10,2), last_deposit double(15,6), method int, ext_id, aid int, dsc")
	fees := w.table("fees", "id int PRIMARY KEY, uid int, bill_id int, date datetime, sum double(12,4), last_deposit double(15,6), method int, dsc")
	log := w.table("internet_log",
		"uid int, bill_id int, start timestamp NULL, duration int, sent int unsigned, acct_output_gigawords int, recv int unsigned, "+
			"acct_input_gigawords int, sum double(14,6), acct_session_id, nas_id int, ip int unsigned, cid")
	online := w.table("internet_online",
		"uid int, user_name, started datetime, acct_session_id, nas_ip_address int unsigned, framed_ip_address int unsigned, cid")
	w.table("nas", "id int, name, ip int unsigned, nas_type, mng_password blob")(1, "bras-1", ipNumber(w.NAS), "mikrotik", encode(w.Secret))
	admins, groups, groupNames := w.table("admins", "aid int, id"), w.table("`groups`", "gid int, name"), []string{"pilot", "north", "south"}
	for _, name := range employees() {
		admins(employeeID(name), name)
	}
	for i, name := range groupNames {
		groups(i+1, name)
	}
	for i, p := range w.plans {
		plans(p.ID, 100+i, "Internet", p.Name, p.Price, 1)
		intervals(20+i, p.ID)
		traffic(0, 20+i, p.DownKbps, p.UpKbps, p.PricePerMB, p.PricePerMB)
	}
	methods := map[string]int{"cash": 0, "bank": 1, "card": 3, "adjustment": 5}
	for s := range w.subscribers {
		a, c, discount := s.account, s.customer, 0
		if !s.FreeUntil.IsZero() {
			discount = 100
		}
		users(s.n, s.Login, encode(s.Password), s.n, a.CreditLimit, a.CreditUntil, discount, s.FreeUntil, a.Closed,
			c.Since, 1+slices.Index(groupNames, a.Group))
		people(s.n, c.Name, c.Email, a.Number, c.Address)
		contacts(s.n, 1, c.Phone)
		bills(s.n, a.Balance, s.n)
		services(s.n, s.n, s.Plan, ipNumber(s.Address), s.MAC, s.DownKbps, *cmp.Or(s.Price, new(money.Amount)), time.Time{})
		for _, m := range s.movements() {
			if p := m.payment; p != nil {
				payments(p.ID, p.Account, p.Account, p.Time, p.Amount, m.before, methods[p.Method], p.Reference, employeeID(p.Employee))
			} else if m.charge.Kind == "fee" {
				fees(m.charge.ID, s.n, s.n, m.at, m.charge.Amount, m.before, 1, m.charge.Note)
			}
		}
		for _, e := range s.sessions {
			if e.Stop.IsZero() {
				online(s.n, e.Login, e.Start, e.ID, ipNumber(e.NAS), ipNumber(e.Address), e.MAC)
				continue
			}
			log(s.n, s.n, e.Start, e.Stop.Unix()-e.Start.Unix(), uint32(e.UpBytes), e.UpBytes>>32, uint32(e.DownBytes), e.DownBytes>>32,
				money.Amount((e.UpBytes+e.DownBytes)>>20)*s.plan.PricePerMB, e.ID, 1, ipNumber(e.Address), e.MAC)
		}
	}
}
