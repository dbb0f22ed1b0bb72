package sample

func writeNuxBill(w *script) {
	customers := w.table("tbl_customers",
		"id int, username, password, pppoe_username, pppoe_password, pppoe_ip, fullname, address, district, phonenumber, email, "+
			"balance decimal(15,2), service_type, status, created_at timestamp NULL")
	w.table("tbl_customers_fields", "id serial, customer_id int, field_name, field_value")
	plans := w.table("tbl_plans", "id int, name_plan, price, type, id_bw int, validity int, validity_unit, prepaid")
	speeds := w.table("tbl_bandwidth", "id int, rate_down int, rate_down_unit, rate_up int, rate_up_unit")
	recharges := w.table("tbl_user_recharges", "id serial, customer_id int, plan_id int, expiration date, time time, status")
	sales := w.table("tbl_transactions", "id int, username, user_id int, plan_name, price, recharged_on date, recharged_time time, method, type, admin_id int")
	staff, sessions := w.table("tbl_users", "id int, username"), radiusNetwork(w)
	for _, name := range employees() {
		staff(employeeID(name), name)
	}
	plans(9, "Top-up", "10", "Balance", 0, 0, "Months", "yes")
	for _, p := range w.plans {
		plans(p.ID, p.Name, p.Price, "PPPOE", p.ID, 1, "Months", "yes")
		speeds(p.ID, p.DownKbps/1000, "Mbps", p.UpKbps, "Kbps")
	}
	for s := range w.subscribers {
		c, username, status, running := s.customer, "web-"+s.Login, "Active", "on"
		if s.account.Closed {
			status, running = "Inactive", "off"
		}
		customers(s.n, username, "self-care", s.Login, s.Password, s.Address, c.Name, c.Address, s.account.Group,
			c.Phone, c.Email, s.account.Balance, "PPPoE", status, c.Since)
		recharges(nil, s.n, s.Plan, s.PaidUntil, s.PaidUntil, running)
		for i, m := range s.movements() {
			if p := m.payment; p != nil {
				sales(s.rowID(i), username, p.Account, "Top-up", p.Amount, m.at, m.at, "Deposit - "+p.Method, "Balance", employeeID(p.Employee))
			} else {
				sales(s.rowID(i), username, s.n, s.plan.Name, m.charge.Amount, m.at, m.at, "Customer - Balance", "PPPOE")
			}
		}
		sessions(s)
	}
}
