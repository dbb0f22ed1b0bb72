package extract

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// abills reads ABillS. An account is a row of bills, which all users of a company share.
type abills struct {
	*extraction
	cipher               cipher
	passwords, illegible int
	old                  bool // it has the Dv module, and not Internet
	users                map[string]*abillsUser
	plans                map[string]*abillsPlan
	otherPlans           map[string]bool       // of modules such as Iptv
	termPrices           map[money.Amount]bool // activation fees that pay for a term
	bonus                map[string]string     // the main account of each bonus balance
	first                map[string]time.Time
	planChanges          map[string]*abillsPlanChange // by the key of the service
}

type abillsUser struct {
	login, password, account string
	sessionLogin             string
	discount                 money.Amount // percent
	discountUntil, since     time.Time
	activated, expires       time.Time
	disabled, deleted        bool
	services                 int
	fees                     map[abillsFee]time.Time // the last of each kind
}

func readABillS(x *extraction) {
	x.begin(pack.Branch{IgnoreCase: x.db.ignoresCase("users", "id")})
	a := &abills{extraction: x, cipher: newCipher(x.Key), old: !x.db.has("internet_main") && x.db.has("dv_main"),
		users: map[string]*abillsUser{}, plans: map[string]*abillsPlan{}, bonus: map[string]string{}, first: map[string]time.Time{},
		otherPlans: map[string]bool{}, termPrices: map[money.Amount]bool{}}
	a.readBills(a.readUsers())
	a.checkKey()
	a.readPlans()
	a.readMoney()
	a.readSchedule()
	a.readServices()
	a.checkKey()
	a.readNetwork()
	a.listUnusedPlanChanges()
	for range x.optional("docs_invoices", "uid") {
		x.leaveOut(pack.Origin{Source: "docs_invoices"}, "", 0, "the table has rows, and this module is not read")
		break
	}
	a.listOtherServices("iptv_main", "tarif_plans", "tp_id", "month_fee")
	a.listOtherServices("voip_main", "tarif_plans", "tp_id", "month_fee")
	a.listOtherServices("abon_user_list", "abon_tariffs", "id", "price")
}

// listOtherServices names each service of a module that is not read, unless it is disabled or has ended.
func (a *abills) listOtherServices(table, plans, planKey, priceColumn string) {
	names, prices := a.names(plans, planKey, "name"), a.names(plans, planKey, priceColumn)
	for r := range a.optional(table, "uid | tp_id disable expire") {
		u, plan, end := a.user(r), r.raw("tp_id"), r.time("expire")
		if u.deleted || r.raw("disable") == "1" || !end.IsZero() && !end.After(a.At) {
			continue
		}
		price, _ := a.amount(prices[plan]) // it only ranks the finding
		a.leaveOutFee(r.origin(), u.account, price,
			"the service %q is of a module that is not read: sell it again after the cut-over", cmp.Or(names[plan], plan))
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
		a.fail(fmt.Errorf(
			"%d of %d passwords are unreadable: --key-file must hold the secretkey of libexec/config.pl, and a dump must be made with --hex-blob",
			a.illegible, a.passwords))
	}
}

// readPeople returns the personal details and the contract number of each user.
func (a *abills) readPeople() (map[string]pack.Customer, map[string]string) {
	streets, buildings := a.names("streets", "id", "name"), map[string]string{}
	for r := range a.optional("builds", "id number street_id") {
		buildings[r.key()] = join(", ", streets[r.raw("street_id")], r.text("number"))
	}
	people, contracts := map[string]pack.Customer{}, map[string]string{}
	for r := range a.optional("users_pi",
		"uid | fio fio2 fio3 phone email contract_id pasport_num tax_number location_id address_street address_build address_flat comments") {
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
	for r := range a.optional("companies", "id name bill_id | ext_bill_id credit credit_date tax_number address phone contract_id bank_account") {
		id, bill := "company:"+r.key(), r.raw("bill_id")
		write(a.extraction, pack.Customer{
			Origin: r.origin(), ID: id, Name: r.text("name"), Company: true, TaxID: r.text("tax_number"),
			Address: r.text("address"), Phone: r.text("phone"),
		})
		account := pack.Account{Customer: id, Number: r.text("contract_id"), PayerAccounts: r.text("bank_account")}
		companies[r.key()], bills[bill], a.bonus[r.raw("ext_bill_id")] = bill, withCredit(r, account), bill
	}
	people, contracts := a.readPeople()
	groups := a.names("groups", "gid", "name")
	for r := range a.rows("users", "uid id password bill_id | ext_bill_id company_id credit credit_date reduction "+
		"reduction_date disable deleted registration activate expire gid") {
		own := r.raw("bill_id")
		u := &abillsUser{login: r.login("id"), password: a.secret(r, "password"), account: cmp.Or(companies[r.raw("company_id")], own),
			discount: r.amount("reduction"), discountUntil: r.time("reduction_date"), since: r.time("registration"), expires: r.time("expire"),
			disabled: r.set("disable"), deleted: r.set("deleted"), activated: r.time("activate")}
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
