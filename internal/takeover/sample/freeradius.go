package sample

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"meridian/internal/pure/mschap"
)

func rateLimit(down, up int64) string { return fmt.Sprintf("%dM/%dM", up/1000, down/1000) }

// radiusNetwork creates nas and radacct, and returns a function that adds a subscriber's sessions.
func radiusNetwork(w *script) func(*subscriber) {
	w.table("nas", "id serial, nasname, shortname, type, secret")(nil, w.NAS, "bras-1", "mikrotik", w.Secret)
	acct := w.table("radacct",
		"radacctid serial, acctsessionid, acctuniqueid, username, nasipaddress varchar(15), acctstarttime datetime, acctstoptime datetime, "+
			"acctinputoctets bigint, acctoutputoctets bigint, callingstationid, framedipaddress varchar(15), acctupdatetime datetime")
	return func(s *subscriber) {
		for _, e := range s.sessions {
			acct(nil, e.ID, e.ID, e.Login, e.NAS, e.Start, e.Stop, e.UpBytes, e.DownBytes, e.MAC, e.Address, e.Stop)
		}
	}
}

// radiusTables creates FreeRADIUS's tables, and returns a function that adds a subscriber. Some passwords are hashed.
func radiusTables(w *script, disabledGroup string) func(*subscriber) {
	const pair = ", attribute, op, value"
	checks, replies := w.table("radcheck", "id serial, username"+pair), w.table("radreply", "id serial, username"+pair)
	w.table("radgroupcheck", "id serial, groupname"+pair)(nil, disabledGroup, "Auth-Type", ":=", "Reject")
	groups, members := w.table("radgroupreply", "id serial, groupname"+pair), w.table("radusergroup", "username, groupname, priority int")
	sessions := radiusNetwork(w)
	for _, p := range w.plans {
		groups(nil, p.Name, "Mikrotik-Rate-Limit", "=", rateLimit(p.DownKbps, p.UpKbps))
	}
	return func(s *subscriber) {
		switch nt, err := mschap.NTHash(s.Password); {
		case s.n%20 == 11 && err == nil:
			checks(nil, s.Login, "NT-Password", ":=", fmt.Sprintf("%X", nt[:]))
		case s.n%20 == 0:
			checks(nil, s.Login, "SHA2-Password", ":=", fmt.Sprintf("%x", sha256.Sum256([]byte(s.Password))))
		default:
			checks(nil, s.Login, "Cleartext-Password", ":=", s.Password)
		}
		checks(nil, s.Login, "Expiration", ":=", s.PaidUntil.Format("02 Jan 2006"))
		if members(s.Login, s.plan.Name, 1); s.account.Closed {
			members(s.Login, disabledGroup, 0)
		}
		if s.MAC != "" {
			checks(nil, s.Login, "Calling-Station-Id", "==", s.MAC)
		}
		if s.Address != "" {
			replies(nil, s.Login, "Framed-IP-Address", ":=", s.Address)
		}
		if s.DownKbps != 0 {
			replies(nil, s.Login, "Mikrotik-Rate-Limit", ":=", rateLimit(s.DownKbps, s.UpKbps))
		}
		sessions(s)
	}
}

func writeFreeRADIUS(w *script) {
	add := radiusTables(w, "disabled")
	for s := range w.subscribers {
		add(s)
	}
}

func writeDalo(w *script) {
	add := radiusTables(w, "daloRADIUS-Disabled-Users")
	people := w.table("userinfo", "id serial, username, firstname, email, mobilephone, address, city, creationdate datetime")
	payers := w.table("userbillinfo", "id int, username, planName, nextbill date, creditcardnumber")
	plans := w.table("billing_plans", "id int, planName, planCost, planTax, planCurrency, planRecurring, planRecurringPeriod")
	profiles, types := w.table("billing_plans_profiles", "plan_name, profile_name"), w.table("payment_type", "id int, value")
	invoices := w.table("invoice", "id int, user_id int, date datetime, status_id int")
	items := w.table("invoice_items", "id serial, invoice_id int, plan_id int, amount decimal(10,2), tax_amount decimal(10,2), total decimal(10,2) DEFAULT 0")
	payments := w.table("payment", "id int, invoice_id int, amount decimal(10,2), date datetime, type_id int, creationby, notes")
	methods := []string{"cash", "bank", "card"}
	for i, name := range methods {
		types(i, name)
	}
	for _, p := range w.plans {
		plans(p.ID, p.Name, p.Price/6*5, 20, w.Currency, "Yes", "Monthly")
		profiles(p.Name, p.Name)
	}
	for s := range w.subscribers {
		add(s)
		c, payer := s.customer, s.n+5 // not the id in userinfo
		people(nil, s.Login, c.Name, c.Email, c.Phone, c.Address, s.account.Group, c.Since)
		payers(payer, s.Login, s.plan.Name, s.PaidUntil, "4111111111111111")
		for _, fee := range s.charges {
			invoices(fee.ID, payer, fee.Time, 5)
			items(nil, fee.ID, s.Plan, fee.Amount/6*5, fee.Amount/6)
		}
		for _, in := range s.invoices {
			invoices(in.ID, payer, in.Date, 1)
			items(nil, in.ID, 0, in.Total, 0)
		}
		for i, p := range s.payments {
			invoice := s.charges[0].ID // a payment ahead has no invoice of its own yet
			if p.Account != s.ID {
				invoice = "99"
			} else if i < len(s.charges) && p.Amount == s.plan.Price {
				invoice = s.charges[i].ID
			}
			payments(p.ID, invoice, p.Amount, p.Time, slices.Index(methods, p.Method), p.Employee)
		}
	}
}
