package sample

import (
	"cmp"
	"slices"
)

// writeUTM5 has prices before a tax of 20 percent, and balances with floating-point dust.
func writeUTM5(w *script) {
	const deleted = ", is_deleted int DEFAULT 0"
	users := w.table("users", "id int, login, basic_account int, full_name, actual_address, mobile_telephone, email, create_date int"+deleted)
	accounts := w.table("accounts", "id int, balance double, credit double, is_blocked int, int_status int, vat_rate double, external_id"+deleted)
	tariffs, parts := w.table("tariffs", "id int, name"+deleted), w.table("tariffs_services_link", "id serial, tariff_id int, service_id int"+deleted)
	costs := w.table("periodic_services_data", "id int, cost double"+deleted)
	tariffLinks := w.table("account_tariff_link", "id int, account_id int, tariff_id int, next_tariff_id int, discount_period_id int, link_date int"+deleted)
	links := w.table("service_links", "id int, account_id int, service_id int, tariff_link_id int"+deleted)
	dialup := w.table("dialup_service_links", "id int, login, password, allowed_cid"+deleted)
	ipLinks := w.table("iptraffic_service_links", "id int, ip_group_id int"+deleted)
	ipGroups := w.table("ip_groups", "id serial, ip_group_id int, ip int, mask int, uname, upass, mac"+deleted)
	w.table("discount_periods", "id int, start_date int, end_date int")(1, w.month(w.Months), w.month(w.Months+1))
	payments := w.table("payment_transactions", "id int, account_id int, payment_absolute double, actual_date int, "+
		"payment_enter_date int, payment_ext_number, method int, who_receive int, is_canceled int")
	movements := w.table("discount_transactions_all",
		"id int, account_id int, incoming_rest double, outgoing_rest double, discount_with_tax double, discount_date int, slink_id int")
	sessions := w.table("dhs_sessions_log", "id serial, User_Name, recv_date int, last_update_date int, Acct_Status_Type int, Acct_Session_Id, "+
		"Acct_Input_Octets bigint, Acct_Output_Octets bigint, NAS_IP_Address int, Framed_IP_Address int, Calling_Station_Id")
	w.table("nas_info", "id int, nas_id, auth_secret"+deleted)(1, w.NAS, w.Secret)
	staff, methods, methodNames := w.table("system_accounts", "id int, login"),
		w.table("payment_methods", "id int, name"), []string{"cash", "bank", "card", "adjustment"}
	for _, name := range employees() {
		staff(-employeeID(name), name)
	}
	for i, name := range []string{"Наличные", "Банковский перевод", "Банковская карта", "Корректировка"} {
		methods(i, name)
	}
	for _, p := range w.plans {
		tariffs(p.ID, p.Name)
		parts(nil, p.ID, "1"+p.ID)
		costs("1"+p.ID, p.Price/6*5)
	}
	for s := range w.subscribers {
		a, c, service := s.account, s.customer, "1"+s.Plan
		users(s.n, "web-"+s.Login, s.n, c.Name, c.Address, c.Phone, c.Email, c.Since, a.Closed)
		accounts(s.n, expression(a.Balance.String()+"+1e-11"), a.CreditLimit, 0, 1, "0.2", a.Number, a.Closed)
		if s.Price != nil {
			service = "2" + s.ID
			costs(service, *s.Price/6*5)
		}
		tariffLinks(s.n, s.n, s.Plan, s.Plan, 1, c.Since)
		if links(s.n, s.n, service, s.n); s.Address == "" {
			dialup(s.n, s.Login, s.Password, s.MAC)
		} else {
			ipLinks(s.n, s.n+5)
			ipGroups(nil, s.n+5, int32(ipNumber(s.Address)), -1, s.Login, s.Password, s.MAC)
		}
		for i, m := range s.movements() {
			link := s.n
			if p := m.payment; p != nil {
				link = 0
				payments(p.ID, p.Account, p.Amount, p.Time, p.Time, p.Reference, slices.Index(methodNames, p.Method), -employeeID(p.Employee))
			}
			movements(s.rowID(i), s.n, m.before, m.before+m.change, -m.change, m.at, link)
		}
		for _, e := range s.sessions {
			status := 2
			if e.Stop.IsZero() {
				status = 1
			}
			sessions(nil, e.Login, e.Start, cmp.Or(e.Stop, e.Start), status, e.ID, e.UpBytes, e.DownBytes,
				int32(ipNumber(e.NAS)), int32(ipNumber(e.Address)), e.MAC)
		}
	}
}
