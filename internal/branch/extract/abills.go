package extract

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"meridian/internal/branch/pack"
	"meridian/internal/money"
)

// abills reads ABillS. An account is a row of bills, which all users of a company share.
type abills struct {
	*extraction
	cipher               cipher
	passwords, illegible int
	old                  bool // it has the Dv module, and not Internet
	users                map[string]*abillsUser
	plans                map[string]*abillsPlan
	bonus                map[string]string // the main account of each bonus balance
	first                map[string]time.Time
}

type abillsUser struct {
	login, password, account       string
	sessionLogin                   string
	discount                       money.Amount // percent
	discountUntil, since, lastFee  time.Time
	expires                        time.Time
	disabled, deleted, anniversary bool
}

type abillsPlan struct {
	pack.Plan
	credit, dayFee                money.Amount
	sessions                      int64
	daily, postpaid, discountable bool
}

func readABillS(x *extraction) {
	x.begin(pack.Branch{IgnoreCase: x.db.ignoresCase("users", "id")})
	a := &abills{extraction: x, cipher: newCipher(x.Key), old: !x.db.has("internet_main") && x.db.has("dv_main"),
		users: map[string]*abillsUser{}, plans: map[string]*abillsPlan{}, bonus: map[string]string{}, first: map[string]time.Time{}}
	a.readBills(a.readUsers())
	a.checkKey()
	a.readPlans()
	a.readMoney()
	a.readServices()
	a.checkKey()
	a.readNetwork()
	for r := range x.optional("shedule", "id uid type | action y m d") {
		r.reject("the scheduled change of %s to %.40q on %s-%s-%s must be made again", r.text("type"), r.text("action"), r.raw("y"), r.raw("m"), r.raw("d"))
		r.ok(a.user(r).account, 0)
	}
	for _, table := range []string{"docs_invoices", "abon_user_list", "iptv_main", "voip_main"} {
		for range x.optional(table, "uid") {
			x.leaveOut(pack.Origin{Source: table}, "", 0, "the table has rows, and this module is not read")
			break
		}
	}
}

func (a *abills) user(r *row) *abillsUser { return cmp.Or(a.users[r.raw("uid")], &abillsUser{}) }

// secret decrypts a password. A wrong key gives no error, only rubbish.
func (a *abills) secret(r *row, column string) string {
	text := decrypt(a.cipher, r.raw(column))
	if text != "" {
		a.passwords++
	}
	if !utf8.ValidString(text) || strings.ContainsFunc(text, unicode.IsControl) {
		a.illegible++
		a.changed(r.origin(), "", "the password is not printable UTF-8, and is kept as it is: it may have had another key")
	}
	return text
}

func (a *abills) checkKey() {
	if 2*a.illegible > a.passwords {
		a.fail(fmt.Errorf("%d of %d passwords are unreadable: --key-file must hold the secretkey of libexec/config.pl, and a dump must be made with --hex-blob", a.illegible, a.passwords))
	}
}

// readPeople returns the personal details and the contract number of each user.
func (a *abills) readPeople() (map[string]pack.Customer, map[string]string) {
	streets, buildings := a.names("streets", "id", "name"), map[string]string{}
	for r := range a.optional("builds", "id number street_id") {
		buildings[r.key()] = join(", ", streets[r.raw("street_id")], r.text("number"))
	}
	people, contracts := map[string]pack.Customer{}, map[string]string{}
	for r := range a.optional("users_pi", "uid | fio fio2 fio3 phone email contract_id pasport_num tax_number location_id address_street address_build address_flat comments") {
		building := cmp.Or(buildings[r.raw("location_id")], join(", ", r.text("address_street"), r.text("address_build")))
		c := pack.Customer{Name: join(" ", r.text("fio"), r.text("fio2"), r.text("fio3")), Email: r.text("email"),
			Address: join(", ", building, r.text("address_flat")), Document: r.text("pasport_num"), TaxID: r.text("tax_number"), Note: r.remark("comments")}
		if r.set("phone") {
			c.Phone = r.text("phone")
		}
		people[r.key()], contracts[r.key()] = c, r.text("contract_id")
	}
	for r := range a.optional("users_contacts", "uid type_id value") {
		c, value := people[r.key()], r.text("value")
		switch kind := r.raw("type_id"); {
		case (kind == "1" || kind == "2") && c.Phone == "":
			c.Phone = value
		case kind == "9" && c.Email == "":
			c.Email = value
		case value != c.Phone && value != c.Email:
			c.Note = join("\n", c.Note, withoutCards(value))
		}
		people[r.key()] = c
	}
	return people, contracts
}

// readUsers writes the customers, and returns what they say about each bill.
func (a *abills) readUsers() map[string]pack.Account {
	bills, companies := map[string]pack.Account{}, map[string]string{}
	withCredit := func(r *row, account pack.Account) pack.Account {
		credit, until := r.amount("credit"), r.time("credit_date")
		if credit > account.CreditLimit && (until.IsZero() || until.After(a.At)) {
			account.CreditLimit, account.CreditUntil = credit, until
		}
		return account
	}
	for r := range a.optional("companies", "id name bill_id | ext_bill_id credit credit_date tax_number address phone contract_id") {
		id, bill := "company:"+r.key(), r.raw("bill_id")
		write(a.extraction, pack.Customer{Origin: r.origin(), ID: id, Name: r.text("name"), Company: true, TaxID: r.text("tax_number"), Address: r.text("address"), Phone: r.text("phone")})
		companies[r.key()], bills[bill], a.bonus[r.raw("ext_bill_id")] = bill, withCredit(r, pack.Account{Customer: id, Number: r.text("contract_id")}), bill
	}
	people, contracts := a.readPeople()
	groups := a.names("groups", "gid", "name")
	for r := range a.rows("users", "uid id password bill_id | ext_bill_id company_id credit credit_date reduction reduction_date disable deleted registration activate expire gid") {
		own := r.raw("bill_id")
		u := &abillsUser{login: r.login("id"), password: a.secret(r, "password"), account: cmp.Or(companies[r.raw("company_id")], own),
			discount: r.amount("reduction"), discountUntil: r.time("reduction_date"), since: r.time("registration"), expires: r.time("expire"),
			disabled: r.set("disable"), deleted: r.set("deleted"), anniversary: !r.time("activate").IsZero()}
		c := people[r.key()]
		c.Origin, c.ID, c.Name, c.Since = r.origin(), r.key(), cmp.Or(c.Name, u.login), u.since
		write(a.extraction, c)
		if other, shared := bills[own]; !shared || other.Closed {
			bills[own] = pack.Account{Customer: c.ID, Number: contracts[c.ID], Closed: u.deleted, Group: groups[r.raw("gid")]}
		}
		if !u.deleted {
			bills[u.account] = withCredit(r, bills[u.account])
		}
		a.users[c.ID], a.bonus[r.raw("ext_bill_id")] = u, u.account
	}
	delete(a.bonus, "0")
	return bills
}

func (a *abills) readBills(owned map[string]pack.Account) {
	for r := range a.rows("bills", "id deposit") {
		account, has := owned[r.key()]
		account.Origin, account.ID, account.Balance = r.origin(), r.key(), r.amount("deposit")
		switch main := a.bonus[account.ID]; {
		case !r.ok(account.ID, 0):
		case has:
			delete(a.bonus, account.ID)
			a.addAccount(account)
		case main == "":
			a.leaveOut(r.origin(), "", account.Balance, "no user or company has this balance")
		case account.Balance != 0:
			a.leaveOut(r.origin(), main, account.Balance, "a bonus balance is not money: grant it again after the cut-over")
		}
	}
}

// readTraffic returns the speeds and traffic prices of each plan, from its first interval and traffic class.
func (a *abills) readTraffic() map[string]pack.Plan {
	plans, traffic := a.names("intervals", "id", "tp_id"), map[string]pack.Plan{}
	for r := range a.optional("trafic_tarifs", "id interval_id | in_speed out_speed prepaid in_price out_price") {
		id := plans[r.raw("interval_id")]
		at := pack.Origin{Source: "tarif_plans:" + id}
		p := pack.Plan{DownKbps: r.number("in_speed"), UpKbps: r.number("out_speed"), IncludedMB: r.number("prepaid"), PricePerMB: r.amount("in_price")}
		if a.SwapSpeeds {
			p.DownKbps, p.UpKbps = p.UpKbps, p.DownKbps
		}
		if out := r.amount("out_price"); out != p.PricePerMB {
			a.changed(at, "", "traffic costs %v in and %v out, and the package has the first for both", p.PricePerMB, out)
		}
		if first, has := traffic[id]; !has {
			traffic[id] = p
		} else if first != p {
			a.changed(at, "", "the speeds and prices of interval %s, traffic class %s are not carried over", r.raw("interval_id"), r.key())
		}
	}
	return traffic
}

func (a *abills) readPlans() {
	traffic := a.readTraffic()
	for r := range a.rows("tarif_plans", "tp_id id name month_fee | module day_fee abon_distribution payment_type reduction_fee credit credit_tresshold logins") {
		if module := r.raw("module"); module != "" && module != "Internet" && module != "Dv" {
			r.reject("plan %q is of the module %s, which is not read", r.text("name"), module)
		}
		p := &abillsPlan{Plan: traffic[r.key()], credit: r.amount("credit"), dayFee: r.amount("day_fee"), sessions: r.number("logins"),
			daily: r.set("abon_distribution"), postpaid: r.raw("payment_type") == "1", discountable: r.set("reduction_fee")}
		p.Origin, p.ID, p.Name, p.Price, p.Period = r.origin(), r.key(), r.text("name"), r.amount("month_fee"), "1 month"
		if !r.ok("", 0) {
			continue
		}
		switch {
		case p.dayFee != 0 && p.Price == 0:
			p.Price, p.Period, p.daily = p.dayFee, "1 day", true
		case p.dayFee != 0:
			p.Price += 30 * p.dayFee
			a.changed(p.Origin, "", "30 daily fees were added to the monthly fee")
		case p.daily:
			a.changed(p.Origin, "", "the monthly fee was charged day by day: map the plan to an offering that does so")
		}
		if threshold := r.amount("credit_tresshold"); threshold != 0 {
			a.changed(p.Origin, "", "the balance threshold of %v is not carried over", threshold)
		}
		if write(a.extraction, p.Plan); a.old {
			a.plans[r.raw("id")] = p // dv_main names the number that is shown
		} else {
			a.plans[p.ID] = p
		}
	}
}

func (a *abills) readServices() {
	table, key := "internet_main", "id uid"
	if a.old {
		table, key = "dv_main", "uid"
	}
	for r := range a.rows(table, key+" tp_id | login password disable ip netmask cid speed logins personal_tp activate expire") {
		u, p := a.user(r), cmp.Or(a.plans[r.raw("tp_id")], &abillsPlan{Plan: pack.Plan{ID: "missing:" + r.raw("tp_id")}})
		s := pack.Subscription{Origin: r.origin(), ID: r.key(), Account: u.account, Plan: p.ID, Login: cmp.Or(r.login("login"), u.login),
			Password: cmp.Or(a.secret(r, "password"), u.password), Status: a.status(r, u), Since: u.since, Address: r.address("ip"),
			DownKbps: r.number("speed"), UpKbps: r.number("speed"), Sessions: cmp.Or(r.number("logins"), p.sessions)}
		if !strings.EqualFold(r.raw("cid"), "any") {
			s.MAC = r.text("cid")
		}
		a.setPrice(&s, u, p, r.amount("personal_tp"))
		switch day := a.midnight(u.lastFee); {
		case u.lastFee.IsZero():
		case p.daily:
			s.PaidUntil = day.AddDate(0, 0, 1)
		case u.anniversary || !r.time("activate").IsZero():
			s.PaidUntil = day.AddDate(0, 1, 0)
		default:
			s.PaidUntil = day.AddDate(0, 1, 1-day.Day())
		}
		account := a.accounts[u.account]
		if account == nil {
			a.leaveOut(s.Origin, "", 0, "user %s is missing or has no balance", r.raw("uid"))
			continue
		}
		if !r.ok(account.ID, 0) {
			continue
		}
		if mask := r.address("netmask"); s.Address != "" && mask != "" && mask != "255.255.255.255" {
			a.changed(s.Origin, s.Account, maskDropped, mask)
		}
		if !u.deleted {
			account.CreditLimit = cmp.Or(account.CreditLimit, p.credit)
			account.Postpaid = account.Postpaid || p.postpaid
			account.Unlimited = account.Postpaid && account.CreditLimit == 0
		}
		u.sessionLogin = cmp.Or(u.sessionLogin, s.Login)
		a.subscription(s)
	}
}

const maskDropped = "the fixed address is carried over without its mask %s"

func (a *abills) status(r *row, u *abillsUser) string {
	if u.deleted {
		return "closed"
	}
	blocked := u.disabled
	for _, end := range []time.Time{u.expires, r.time("expire")} {
		if end.After(a.At) {
			a.changed(r.origin(), u.account, "the end of service on %s is not carried over", end.Format(time.DateOnly))
		} else if !end.IsZero() {
			blocked = true
		}
	}
	switch code := r.number("disable"); {
	case blocked:
	case code == 0, code == 5: // too small a balance: service resumes with a payment
		return "active"
	case code == 3:
		return "paused"
	}
	return "blocked"
}

func (a *abills) setPrice(s *pack.Subscription, u *abillsUser, p *abillsPlan, personal money.Amount) {
	price := p.Price
	if personal > 0 && p.Period == "1 day" {
		a.changed(s.Origin, s.Account, "the personal monthly fee of %v is not carried over, since the plan is daily", personal)
	} else if personal > 0 {
		price = personal + 30*p.dayFee
	}
	switch ends := !u.discountUntil.IsZero(); {
	case !p.discountable || u.discount == 0 || ends && u.discountUntil.Before(a.At):
	case ends && u.discount >= 100*unit:
		s.FreeUntil = u.discountUntil
	default:
		if price = a.times(price, max(100*unit-u.discount, 0), 100*unit); ends {
			a.changed(s.Origin, s.Account, "the discount is carried over without its end on %s", u.discountUntil.Format(time.DateOnly))
		}
	}
	if price != p.Price {
		s.Price = &price
	}
}
