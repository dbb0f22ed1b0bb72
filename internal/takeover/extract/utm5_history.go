package extract

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// utmMovement is a change of a balance that names no service. Most are the second record of a payment.
type utmMovement struct {
	id, at int64
	amount money.Amount // as a charge
}

func (u *utm5) readHistory() {
	archives := map[string][]string{}
	for r := range u.optional("archives", "id table_type table_name") {
		if name := strings.ToLower(r.text("table_name")); u.db.has(name) {
			archives[r.raw("table_type")] = append(archives[r.raw("table_type")], name)
		} else {
			r.reject("the archive %s is not in this database, so its history is not read", name)
		}
	}
	withArchives := func(kind, table, columns string) iter.Seq[*row] {
		return func(yield func(*row) bool) {
			for _, name := range slices.Compact(slices.Sorted(slices.Values(append(archives[kind], table)))) {
				for r := range u.rows(name, columns) {
					if !yield(r) {
						return
					}
				}
			}
		}
	}
	first, loose := u.readMovements(withArchives("1", "discount_transactions_all",
		"id account_id incoming_rest outgoing_rest discount_date slink_id | service_id discount_period_id"))
	u.readPayments(first, loose, withArchives("7", "payment_transactions",
		"id account_id payment_absolute actual_date | payment_enter_date payment_ext_number method who_receive comments_for_admins is_canceled"))
	for _, account := range sortedKeys(loose) {
		for _, m := range loose[account] {
			c := pack.Charge{ID: strconv.FormatInt(m.id, 10), Account: account, Time: time.Unix(m.at, 0), Amount: m.amount, Kind: "other"}
			c.Source = "discount_transactions_all:" + c.ID
			u.charge(c)
		}
	}
	u.readInvoices()
	if u.db.has("dhs_sessions_log") {
		u.readSessions(withArchives("5", "dhs_sessions_log", "id user_name recv_date last_update_date | acct_status_type acct_session_id acct_input_octets "+
			"acct_input_gigawords acct_output_octets acct_output_gigawords nas_ip_address framed_ip_address calling_station_id"))
	}
}

// readMovements writes the charges for services. It returns each account's first movement, with the balance before it
// as its amount, and the movements that name no service.
func (u *utm5) readMovements(rows iter.Seq[*row]) (first map[string]utmMovement, loose map[string][]utmMovement) {
	first, loose = map[string]utmMovement{}, map[string][]utmMovement{}
	for r := range rows {
		before, id := r.amount("incoming_rest"), r.number("id")
		c := pack.Charge{
			Origin: r.origin(), ID: r.key(), Account: r.raw("account_id"), Time: r.unix("discount_date"),
			Amount: u.sum(before, -r.amount("outgoing_rest")), Kind: "fee",
		}
		if !r.ok(c.Account, 0) || c.Amount == 0 {
			continue
		}
		if m, seen := first[c.Account]; !seen || id < m.id {
			first[c.Account] = utmMovement{id, c.Time.Unix(), before}
		}
		if !r.set("slink_id") && !r.set("service_id") {
			loose[c.Account] = append(loose[c.Account], utmMovement{id, c.Time.Unix(), c.Amount})
			continue
		}
		if b := u.links[r.raw("slink_id")]; b != nil {
			if r.raw("discount_period_id") == b.period.id || !r.set("discount_period_id") && !c.Time.Before(b.period.start) {
				b.charged += c.Amount
			}
			if c.Note = b.name; len(b.logins) > 0 {
				c.Subscription = b.logins[0].ID
			} else {
				c.Kind = "other"
			}
		}
		u.charge(c)
	}
	for _, a := range u.order {
		a.Before = u.sum(a.Before, first[a.ID].amount)
	}
	return first, loose
}

// readPayments takes each payment's own movement out of loose, so that it is not counted twice.
func (u *utm5) readPayments(first map[string]utmMovement, loose map[string][]utmMovement, rows iter.Seq[*row]) {
	promised := map[string]bool{}
	for r := range u.optional("credits", "id account_id payment_trans_id | value expire_date") {
		promised[r.raw("payment_trans_id")] = true
		if a, end := u.accounts[r.raw("account_id")], r.unix("expire_date"); a != nil && end.After(u.At) && a.CreditLimit == r.amount("value") {
			a.CreditUntil = end
		}
	}
	methods, staff := u.names("payment_methods", "id", "name"), u.names("system_accounts", "id", "login")
	noted := map[string]bool{}
	for r := range rows {
		code := r.raw("method")
		p := pack.Payment{Origin: r.origin(), ID: r.key(), Account: r.raw("account_id"), Time: cmp.Or(r.unix("payment_enter_date"), r.unix("actual_date")),
			Amount: r.amount("payment_absolute"), Reference: r.text("payment_ext_number"),
			Employee: employee(r, "who_receive", staff), Note: r.remark("comments_for_admins")}
		if promised[p.ID] || r.set("is_canceled") {
			u.changed(p.Origin, p.Account, "the payment of %v was only promised, or was cancelled: only its effect on the balance is carried over", p.Amount)
			continue
		}
		if !r.ok(p.Account, p.Amount) {
			continue
		}
		if u.classify(&p, methods[code], cmp.Or(methods[code], code)); !noted[code] {
			noted[code] = true
			u.note("Payment method %s (%q) was read as %s.", code, methods[code], p.Method)
		}
		const day = 24 * 60 * 60
		own := slices.IndexFunc(loose[p.Account], func(m utmMovement) bool {
			gap, delay := m.amount+p.Amount, m.at-p.Time.Unix()
			return max(gap, -gap) <= 1 && (max(delay, -delay) < day || !r.set("payment_enter_date")) // both balances were rounded
		})
		if own >= 0 {
			loose[p.Account] = slices.Delete(loose[p.Account], own, own+1)
		} else if a := u.accounts[p.Account]; a != nil && p.Time.Unix() < first[a.ID].at {
			a.Before -= p.Amount // the balance before the first movement already has it
		}
		u.payment(p)
	}
}

// readInvoices keeps the newest unpaid invoices, up to the debt. Many sites never mark an invoice as paid.
func (u *utm5) readInvoices() {
	var unpaid []*pack.Invoice
	byID := map[string]*pack.Invoice{}
	for r := range u.optional("invoices", "id account_id invoice_date | ext_num expire_date is_payed") {
		if a := u.accounts[r.raw("account_id")]; a != nil && a.Balance < 0 && !r.set("is_payed") {
			in := &pack.Invoice{
				Origin: r.origin(), ID: r.key(), Account: a.ID, Number: cmp.Or(r.text("ext_num"), r.key()),
				Date: r.unix("invoice_date"), Due: r.unix("expire_date"),
			}
			byID[in.ID], unpaid = in, append(unpaid, in)
		}
	}
	for r := range u.optional("invoice_entry", "id invoice_id sum_cost | tax_amount") {
		if in := byID[r.raw("invoice_id")]; in != nil {
			in.Total += r.amount("sum_cost") + r.amount("tax_amount")
		}
	}
	covered := map[string]money.Amount{}
	for _, in := range slices.Backward(unpaid) {
		if in.Open = min(in.Total, -u.accounts[in.Account].Balance-covered[in.Account]); in.Open != 0 {
			covered[in.Account] += in.Open
			write(u.extraction, *in)
		}
	}
}

func (u *utm5) readSessions(rows iter.Seq[*row]) {
	for r := range rows {
		s := pack.Session{ID: r.text("acct_session_id"), Login: r.text("user_name"), Start: r.unix("recv_date"),
			UpBytes: r.bytes("acct_input_octets", "acct_input_gigawords"), DownBytes: r.bytes("acct_output_octets", "acct_output_gigawords"),
			NAS: r.address("nas_ip_address"), Address: r.address("framed_ip_address"), MAC: r.text("calling_station_id")}
		if status := r.raw("acct_status_type"); status != "1" && status != "3" { // neither Start nor Interim-Update
			s.Stop = r.unix("last_update_date")
		}
		u.session(r, s, r.unix("last_update_date"))
	}
}
