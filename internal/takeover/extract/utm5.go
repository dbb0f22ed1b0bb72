package extract

import (
	"cmp"
	"fmt"
	"iter"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// utm5 reads NetUP UTM5. Its codes vary by version, so periods and paid time are derived from dates and charges.
type utm5 struct {
	*extraction
	terms   map[string]utmTerms // by account
	bundles []*utmBundle
	links   map[string]*utmBundle // by service link
}

type utmTerms struct {
	taxPercent money.Amount
	status     string
}

type utmPeriod struct {
	id         string
	start, end time.Time
}

// utmBundle is the services that an account has under one tariff, or one service outside any.
type utmBundle struct {
	pack.Origin
	account, tariff, name string
	period                utmPeriod
	since                 time.Time
	list, cost            money.Amount // before tax
	undiscounted          money.Amount // cost without the links' factors
	charged               money.Amount // in the current period
	logins                []pack.Subscription
}

func readUTM5(x *extraction) {
	x.begin(pack.Branch{})
	x.note("UTM5's speeds and traffic prices are not read. Map its plans to offerings that have them.")
	u := &utm5{extraction: x, terms: map[string]utmTerms{}, links: map[string]*utmBundle{}}
	u.readAccounts()
	u.readBundles()
	u.readLogins()
	u.readHistory()
	written := map[string]bool{}
	for _, b := range u.bundles {
		u.writeBundle(b, written)
	}
	for r := range live(x.optional("blocks_info", "id account_id start_date | is_deleted")) {
		if start := r.unix("start_date"); start.After(x.At) {
			x.leaveOut(r.origin(), r.raw("account_id"), 0, "the block from %s must be planned again", start.In(x.zone).Format(time.DateOnly))
		}
	}
	for r := range live(x.optional("nas_info", "id | nas_id auth_secret is_deleted")) {
		x.nas(r, pack.NAS{Address: r.text("nas_id"), Secret: r.raw("auth_secret")})
	}
}

// live drops the rows that UTM5 has marked as deleted.
func live(rows iter.Seq[*row]) iter.Seq[*row] {
	return func(yield func(*row) bool) {
		rows(func(r *row) bool { return r.set("is_deleted") || yield(r) })
	}
}

// readAccounts keeps deleted users and accounts as closed ones, since they have balances and history.
func (u *utm5) readAccounts() {
	houses, owners, deleted := map[string]string{}, map[string]string{}, map[string]bool{}
	for r := range u.optional("houses", "id | city street number") {
		houses[r.key()] = join(", ", r.text("city"), r.text("street"), r.text("number"))
	}
	for r := range u.rows("users", "id basic_account | login full_name is_juridical actual_address juridical_address house_id flat_number "+
		"mobile_telephone home_telephone email passport tax_number create_date is_deleted") {
		write(u.extraction, pack.Customer{Origin: r.origin(), ID: r.key(), Name: cmp.Or(r.text("full_name"), r.text("login")), Company: r.set("is_juridical"),
			Address: join(", ", cmp.Or(r.text("actual_address"), houses[r.raw("house_id")], r.text("juridical_address")), r.text("flat_number")),
			Phone:   cmp.Or(r.text("mobile_telephone"), r.text("home_telephone")), Email: r.text("email"),
			Document: r.text("passport"), TaxID: r.text("tax_number"), Since: r.unix("create_date")})
		if deleted[r.key()] = r.set("is_deleted"); !deleted[r.key()] || owners[r.raw("basic_account")] == "" {
			owners[r.raw("basic_account")] = r.key()
		}
	}
	for r := range u.optional("users_accounts", "uid account_id | is_deleted") {
		if !r.set("is_deleted") || owners[r.raw("account_id")] == "" {
			owners[r.raw("account_id")] = r.key()
		}
	}
	for r := range u.rows("accounts", "id balance | credit is_blocked block_id int_status vat_rate unlimited external_id is_deleted") {
		a := pack.Account{Origin: r.origin(), ID: r.key(), Customer: owners[r.key()],
			Number: cmp.Or(r.text("external_id"), r.key()), Balance: r.amount("balance"),
			CreditLimit: r.amount("credit"), Unlimited: r.set("unlimited"), Closed: r.set("is_deleted") || deleted[owners[r.key()]]}
		terms := utmTerms{100 * r.amount("vat_rate"), "active"}
		if a.Closed {
			terms.status = "closed"
		} else if r.set("is_blocked") || r.set("block_id") || r.raw("int_status") == "0" {
			if terms.status = "blocked"; r.set("is_blocked") {
				u.changed(a.Origin, a.ID, "the block code %s was read as blocked, so a payment does not lift it", r.raw("is_blocked"))
			}
		}
		if a.Customer == "" {
			r.reject("no user has this account")
		}
		if r.ok("", a.Balance) {
			u.terms[a.ID] = terms
			u.addAccount(a)
		}
	}
}

func (u *utm5) readBundles() {
	periods, costs, lists := map[string]utmPeriod{}, map[string]money.Amount{}, map[string]money.Amount{}
	for r := range u.rows("discount_periods", "id start_date end_date") {
		periods[r.key()] = utmPeriod{r.key(), r.unix("start_date"), r.unix("end_date")}
	}
	for r := range live(u.rows("periodic_services_data", "id cost | is_deleted")) {
		costs[r.key()] = r.amount("cost")
	}
	for r := range live(u.rows("tariffs_services_link", "tariff_id service_id | is_deleted")) {
		lists[r.key()] += costs[r.raw("service_id")]
	}
	tariffs, services := u.names("tariffs", "id", "name"), u.names("services_data", "id", "service_name")
	byTariffLink := map[string]*utmBundle{}
	for r := range live(u.rows("account_tariff_link", "id account_id tariff_id discount_period_id | next_tariff_id link_date is_deleted")) {
		id := r.raw("tariff_id")
		b := &utmBundle{
			Origin: r.origin(), account: r.raw("account_id"), tariff: id, name: tariffs[id], list: lists[id],
			period: periods[r.raw("discount_period_id")], since: r.unix("link_date"),
		}
		byTariffLink[r.key()], u.bundles = b, append(u.bundles, b)
		if next := r.raw("next_tariff_id"); r.set("next_tariff_id") && next != id {
			u.changed(b.Origin, b.account, "the pending change to tariff %q must be made again", cmp.Or(tariffs[next], next))
		}
	}
	linkPeriods, factors := map[string]string{}, map[string]money.Amount{}
	for r := range live(u.optional("periodic_service_links", "id | discount_period_id cost_coef is_deleted")) {
		if linkPeriods[r.key()] = r.raw("discount_period_id"); r.raw("cost_coef") != "" {
			factors[r.key()] = r.amount("cost_coef")
		}
	}
	for r := range live(u.rows("service_links", "id account_id service_id tariff_link_id | is_deleted")) {
		b, service := byTariffLink[r.raw("tariff_link_id")], r.raw("service_id")
		cost := costs[service]
		if b == nil {
			b = &utmBundle{
				Origin: r.origin(), account: r.raw("account_id"), tariff: "service-" + service, name: services[service],
				list: cost, period: periods[linkPeriods[r.key()]],
			}
			u.bundles = append(u.bundles, b)
		}
		b.undiscounted += cost
		if factor, has := factors[r.key()]; has {
			cost = u.times(cost, factor, unit)
		}
		u.links[r.key()], b.cost = b, b.cost+cost
	}
}

func (u *utm5) readLogins() {
	add := func(r *row, link string, s pack.Subscription) {
		b := u.links[link]
		if b == nil {
			r.reject("login %q belongs to no service", s.Login)
			return
		}
		for i := range b.logins {
			if same := &b.logins[i]; same.Login == s.Login && same.Address == "" {
				same.Address, same.MAC, same.Password = s.Address, cmp.Or(same.MAC, s.MAC), cmp.Or(same.Password, s.Password)
				return
			}
		}
		s.Origin = r.origin()
		b.logins = append(b.logins, s)
	}
	for r := range live(u.optional("dialup_service_links", "id login password | allowed_cid is_deleted")) {
		add(r, r.key(), pack.Subscription{ID: "dialup-" + r.key(), Login: r.login("login"), Password: r.raw("password"), MAC: r.text("allowed_cid")})
	}
	links := map[string]string{}
	for r := range live(u.optional("iptraffic_service_links", "id ip_group_id | is_deleted")) {
		links[r.raw("ip_group_id")] = r.key()
	}
	for r := range live(u.optional("ip_groups", "id ip_group_id ip | mask uname upass mac is_deleted")) {
		if r.set("mask") && r.raw("mask") != "32" && r.address("mask") != "255.255.255.255" {
			u.changed(r.origin(), "", maskDropped, r.address("mask"))
		}
		add(r, links[r.raw("ip_group_id")], pack.Subscription{ID: "ip-" + r.key(), Login: cmp.Or(r.login("uname"), r.address("ip")),
			Password: r.raw("upass"), Address: r.address("ip"), MAC: r.text("mac")})
	}
}

// name returns the period's length as the package writes it.
func (p utmPeriod) name() string {
	days := int(p.end.Sub(p.start).Round(24*time.Hour) / (24 * time.Hour))
	if months := (days + 15) / 30; p.start.IsZero() || days <= 0 || days >= 28*months && days <= 31*months {
		return period(max(int64(months), 1), "month")
	}
	return period(int64(days), "day")
}

func period(count int64, unit string) string {
	if count != 1 {
		unit += "s"
	}
	return fmt.Sprint(count, " ", unit)
}

// paidUntil is as far into the period as its charges reach, whether UTM5 charges ahead, by the day or afterwards.
func (u *utm5) paidUntil(b *utmBundle, price money.Amount) time.Time {
	from, end := b.period.start, b.period.end.Round(time.Minute) // it may end at 23:59:59
	if b.since.After(from) {
		from = b.since
	}
	if b.charged >= price || end.IsZero() {
		return end
	}
	if b.charged <= 0 {
		return from
	}
	reach := from.Add(time.Duration(u.times(money.Amount(end.Sub(b.period.start)), b.charged, price)))
	if day := u.midnight(reach.Add(-time.Minute)).AddDate(0, 0, 1); day.Before(end) {
		return day
	}
	return end
}

// writeBundle puts the whole fee on the first login. Accounts with another tax rate or period get a plan of their own.
func (u *utm5) writeBundle(b *utmBundle, written map[string]bool) {
	terms, known := u.terms[b.account]
	price := u.price(b.cost, terms.taxPercent)
	if !known || len(b.logins) == 0 {
		switch {
		case terms.status == "closed":
		case known && price != 0:
			u.leaveOutFee(b.Origin, b.account, price, "the service %q has no login: sell it again after the cut-over", b.name)
		default:
			u.leaveOut(b.Origin, b.account, price, "%q has no login or no account", b.name)
		}
		return
	}
	plan := pack.Plan{Name: b.name, Price: u.price(b.list, terms.taxPercent), Period: b.period.name(), SpeedUnknown: true,
		TaxRate: taxRate(terms.taxPercent)}
	plan.ID = join("-", b.tariff, strings.ReplaceAll(plan.Period, " ", ""), "tax"+strings.TrimSuffix(terms.taxPercent.String(), ".00"))
	if !written[plan.ID] {
		written[plan.ID] = true
		write(u.extraction, plan)
	}
	answer, account := pack.Access{SpeedUnknown: true}, u.accounts[b.account]
	if terms.status != "active" {
		answer.Reason = "the account is " + terms.status
	} else if !account.Unlimited {
		u.runOut(account.Balance+account.CreditLimit, renewal{next: u.paidUntil(b, price), period: plan.Period, price: price, ends: &answer.EndsAt})
	}
	for i, s := range b.logins {
		s.Account, s.Plan, s.Status, s.Since, s.PaidUntil = b.account, plan.ID, terms.status, b.since, u.paidUntil(b, price)
		if i > 0 {
			s.Price = new(money.Amount)
			u.changed(s.Origin, s.Account, "the login is free, since %q pays for the same tariff", b.logins[0].Login)
		} else {
			full := max(u.price(b.undiscounted, terms.taxPercent), price)
			s.DiscountAmount = full - price
			if full != plan.Price {
				s.Price = &full
			}
		}
		u.subscription(s, answer)
	}
}
