package branches

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"meridian/central/core/accounts"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/buckets"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/records"
	"meridian/central/office/takeover/branches/internal/parity"
	"meridian/internal/format/passhash"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

const (
	maxText          = 200 // bytes of a name or an id
	maxSubscriptions = 5000
	maxPaidYears     = 50
)

// unit is an account of a package with all its rows.
type unit struct {
	pack.Account
	position      int
	numberUse     numberUse
	barredBriefly []string // see barUntilPaused
	people        []pack.Customer
	subscriptions []oldSubscription
	sample        []int             // positions in subscriptions: see takeSample
	extracted     []oldSubscription // before convert has changed them
	closed        []oldSubscription // they are only history
	entries       []oldEntry
	sessions      []pack.Session
	tickets       []pack.Ticket
	items         []pack.Equipment
	available     []pack.Equipment // those of items that can move
	answers       []parity.Old
	problems      []Problem

	// What it becomes. target.Subscriptions has the order of subscriptions.
	target   imports.MigratedAccount
	profile  runs.KeptProfile
	personal records.Personal
	language string
	fields   []imports.FieldValues
	services []*pastService
}

func (u *unit) note(severity string, o pack.Origin, message, remedy string) {
	u.problems = append(u.problems, problem(severity, o, message, remedy))
}

func (u *unit) blocked() bool {
	return slices.ContainsFunc(u.problems, func(p Problem) bool { return p.Severity == Error })
}

// oneLine returns a text without control characters, in at most so many bytes.
func oneLine(text string, most int) string {
	text = strings.Join(strings.FieldsFunc(text, func(c rune) bool { return unicode.IsSpace(c) || unicode.IsControl(c) }), " ")
	return strings.ToValidUTF8(text[:min(len(text), most)], "")
}

// numberEntries makes the ids of an account's entries unique.
func (u *unit) numberEntries() {
	seen := make(map[[2]string]int, len(u.entries))
	for i := range u.entries {
		for e := &u.entries[i]; ; {
			key := [2]string{e.Side, e.ID}
			if seen[key]++; seen[key] == 1 {
				break
			}
			e.ID = fmt.Sprintf("%s#%d", e.ID, seen[key])
		}
	}
}

// id makes the id of a new customer, account or subscription. Those of a batch are neighbours in the indexes.
func (l *loader) id(kind string, position int) string {
	return fmt.Sprintf("%s-%s%07d", kind, l.prefix, position)
}

// rowOf names a row beyond its package.
func (l *loader) rowOf(o pack.Origin) string {
	return fmt.Sprintf("%s/%d/%s", l.branch.ID, l.run.Package, rowName(o))
}

// convert decides what an account becomes, as far as that needs no query.
func (l *loader) convert(u *unit) {
	u.target = imports.MigratedAccount{ID: l.id("a", u.position), Balance: u.Balance, Source: l.rowOf(u.Origin)}
	if len(u.ID) > maxText || len(u.Number) > maxText || len(u.subscriptions) > maxSubscriptions {
		u.note(Error, u.Origin, "the account is beyond the limits",
			fmt.Sprintf("keep its id and number to %d bytes, and to %d subscriptions", maxText, maxSubscriptions))
		return
	}
	if back, was := l.past.handedBack[u.ID]; was && !l.pack.Branch.ExtractedAt.After(back.at) {
		u.note(Error, u.Origin, "a roll-back has handed the account back to the old system since this extract",
			"enter the roll-back's export there, and extract again")
	} else if back.amount != 0 && u.Balance == back.oldBalance {
		u.problems = append(u.problems, problem(Warning, u.Origin, "the balance is as it was before the roll-back, so what that handed back may be missing",
			"check that the old system has booked the roll-back's export").worth(back.amount))
	}
	if yields := u.numberUse.taken || u.numberUse.branch != "" && u.Balance >= 0; yields && len(u.subscriptions) == 0 {
		u.Number = ""
		u.note(Warning, u.Origin, "another account has the contract number, so this one, which has no service, moves without it", "")
	}
	l.convertCustomer(u)
	for i := range u.subscriptions {
		l.beginNextPlan(u, &u.subscriptions[i])
	}
	u.takeSample()
	for i := range u.subscriptions {
		u.target.Subscriptions = append(u.target.Subscriptions, l.convertSubscription(u, i))
	}
	u.takeSample() // now with their pauses and ends
	l.scheduleNextPlans(u)
	u.checkTickets()
	u.target.Credit = l.credit(u)
	u.limitOpenInvoices()
	l.convertHistory(u)
	u.profile = l.keepProfile(u)
	u.target.Due = dueDates(-u.Balance, u.entries, u.termDays(), u.DueDate, l.Now(), l.pack.Location())
}

func (l *loader) convertCustomer(u *unit) {
	if len(u.people) != 1 {
		u.note(Error, u.Origin, fmt.Sprintf("%d customers have the account's customer id", len(u.people)), "give the account exactly one customer")
		return
	}
	c := &u.people[0]
	if l.undecided[c.ID] {
		u.note(Error, c.Origin, "the customer may be a duplicate", "decide on it in the list of duplicates")
	}
	id := l.customerID(c.ID)
	u.target.Customer = accounts.NewCustomer{ID: id, Kind: accounts.Individual, Name: cmp.Or(oneLine(c.Name, maxText), oneLine(c.ID, maxText), id)}
	u.target.Customer.Segment = c.Segment
	if c.Company {
		u.target.Customer.Kind = accounts.Company
	}
	if len(c.Name) > maxText {
		u.note(Warning, c.Origin, "the name is shortened", "")
	}
	personal, faults := records.ReadPersonal(c.Phone, c.Email, c.Address, c.Document, c.TaxID)
	for _, f := range faults {
		u.note(Warning, c.Origin, "a value is left out: "+f.Field+": "+f.Message, f.Remedy)
	}
	u.personal = personal
	u.keepLanguage(c)
}

func (l *loader) convertSubscription(u *unit, i int) (out imports.MigratedSubscription) {
	sub := &u.subscriptions[i]
	out.NewSubscription = accounts.NewSubscription{ID: fmt.Sprintf("%s-%d", l.id("s", u.position), i+1), Login: sub.Login, Password: sub.Password,
		PasswordType: strings.ToLower(sub.PasswordType), Address: sub.Address, Channel: sub.Channel}
	if len(u.people) > 0 {
		out.Birthday = u.people[0].Birthday
	}
	since := sub.Since
	if since.IsZero() && len(u.people) > 0 {
		since = u.people[0].Since
	}
	if since.Unix() > 0 && since.Before(l.run.CreatedAt) {
		out.Since = since.Format(time.RFC3339)
	}
	switch statusOf(&sub.Subscription) {
	case "active", statusSuspended, statusPaused:
	case "blocked":
		out.Barred = true
	default:
		u.note(Error, sub.Origin, "the status is unknown", "write active, suspended, blocked, paused or closed")
	}
	if sub.MAC = strings.TrimSpace(sub.MAC); sub.MAC != "" && loginrule.ParseMAC(sub.MAC) == "" {
		sub.MAC = ""
		u.note(Warning, sub.Origin, "mac is not a MAC address, so the login is not bound to one", "")
	}
	offline := out.Barred || statusOf(&sub.Subscription) == statusPaused
	lacksPassword := sub.Login != "" && sub.Password == "" && out.PasswordType != passhash.Any
	if lacksPassword && (offline || loginrule.ParseMAC(sub.Login) != "") {
		out.Password, out.PasswordType = rand.Text(), ""
		u.note(Warning, sub.Origin, "the subscription has no password, and gets a random one", "set one, or let the NAS identify it by a login rule")
	}
	switch o, mapped := l.offeringOf[sub.Key]; {
	case sub.Key == "":
		u.note(Error, sub.Origin, "the subscription's plan is not in the package", "add the plan")
	case !mapped && sub.SpeedUnknown:
		u.note(Error, sub.Origin, "the speed of plan "+sub.Key+" is unknown", "find it in the old system or the router, and map the plan to an offering")
	case !mapped:
		u.note(Error, sub.Origin, "plan "+sub.Key+" is not mapped", "map it to an offering, or grandfather it")
	case o == nil || o.Version == 1 && o.ValidFrom > l.Core.Imports.Now().Unix():
		u.note(Error, sub.Origin, "the offering of plan "+sub.Key+" is not in force", "have its proposal approved, or wait until it starts")
	default:
		out.Offering, out.PaidUntil = o.ID, l.paidUntil(u, sub)
		l.assumePaid(u, sub, &out, o)
		l.keepKind(u, sub, &out, o)
		l.keepBasis(u, sub, o)
		l.keepPeriods(u, sub, &out, o)
		l.schedule(u, sub, &out, o)
	}
	return out
}

// paidUntil is the end of what the old system has charged or waived. Without a date, the latest fee pays for one period.
func (l *loader) paidUntil(u *unit, sub *oldSubscription) int64 {
	until := sub.PaidUntil
	for i := 0; sub.PaidUntil.IsZero() && i < len(u.entries); i++ {
		if e := &u.entries[i]; e.isFee() && e.Amount > 0 && cmp.Or(e.Subscription, sub.ID) == sub.ID {
			end := e.At
			if !sub.Terms.Arrears {
				end = periodEnd(e.At.In(l.pack.Location()), sub.Period)
			}
			until = later(until, end)
		}
	}
	until = later(until, sub.FreeUntil)
	return min(max(until.Unix(), 0), l.run.CreatedAt.AddDate(maxPaidYears, 0, 0).Unix())
}

// assumePaid applies the rule of a file's import to a service for which the package has neither a paid time nor a fee:
// the old system has charged the period that ran at the extract.
func (l *loader) assumePaid(u *unit, sub *oldSubscription, out *imports.MigratedSubscription, o *tariff.Offering) {
	extracted := l.pack.Branch.ExtractedAt
	served := statusOf(&sub.Subscription) == "active" || statusOf(&sub.Subscription) == "blocked"
	served = served || statusOf(&sub.Subscription) == statusSuspended && o.IntoDebt == tariff.DebtAlways
	running := !sub.StartsAt.After(extracted) && (sub.EndsAt.IsZero() || sub.EndsAt.After(extracted))
	if out.PaidUntil != 0 || !sub.PaidUntil.IsZero() || sub.Terms.Arrears || !served || !running {
		return
	}
	since, _ := time.Parse(time.RFC3339, out.Since) // zero if the package has none
	end, known := imports.RunningPeriodEnd(o, since.Unix(), extracted)
	if system := l.pack.Branch.System; !known && system != "" && system != pack.TablesSystem {
		// A reader has taken all that the old system knows, so the service has no billing day. It gets that of the extract.
		end, known = imports.RunningPeriodEnd(o, extracted.Unix(), extracted)
		known = known && end <= extracted.AddDate(0, 1, 1).Unix()
	}
	switch {
	case !known:
		u.note(Error, sub.Origin, "the package does not say when the offering's fee is next due", "fill in paid_until")
	case end != 0:
		out.PaidUntil = end
		u.note(Warning, sub.Origin, "paid_until is missing, so the running period counts as paid, and the first fee is due when it ends",
			"fill in paid_until if the old system has not charged that period")
	}
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// periodEnd adds a plan's period, such as "30 days". One that cannot be read counts as a month.
func periodEnd(from time.Time, period string) time.Time {
	n, unit, months := 1, "", 1
	if _, err := fmt.Sscan(period, &n, &unit); err != nil {
		n, unit = 1, period
	}
	switch strings.TrimSuffix(strings.ToLower(unit), "s") {
	case "minute":
		return from.Add(time.Duration(n) * time.Minute)
	case "hour":
		return from.Add(time.Duration(n) * time.Hour)
	case "day":
		return from.AddDate(0, 0, n)
	case "week":
		return from.AddDate(0, 0, 7*n)
	case "month":
		months = n
	case "year":
		months = 12 * n
	}
	end := from.AddDate(0, months, 0)
	if end.Day() != from.Day() { // the month is too short
		end = end.AddDate(0, 0, -end.Day())
	}
	return end
}

func fees(o *tariff.Offering) (sum money.Amount) {
	for i := 0; o != nil && i < len(o.Recurring); i++ {
		sum += o.Recurring[i].ListPrice()
	}
	return sum
}

// credit converts an account's credit. In Meridian a lasting limit makes an account postpaid. The limit is on usage
// only, so no fee uses it while the account pays on time, unless a plan charges into debt.
// Credit with an end date becomes a promised payment.
func (l *loader) credit(u *unit) buckets.Credit {
	extracted := l.pack.Branch.ExtractedAt
	switch {
	case len(u.subscriptions) == 0, !u.Postpaid && !u.Unlimited && u.CreditLimit == 0:
		return buckets.Credit{}
	case !u.Postpaid && !u.CreditUntil.IsZero():
		if !u.CreditUntil.After(l.Now()) {
			return buckets.Credit{}
		}
		if u.Unlimited || u.CreditLimit < 0 || !inRange(u.CreditLimit) {
			u.problems = append(u.problems,
				problem(Warning, u.Origin, "credit with an end date and no limit is not carried over",
					"give a promised payment after the wave"))
			return buckets.Credit{}
		}
		return buckets.Credit{Promised: int64(u.CreditLimit)}
	case u.CreditLimit != 0 && !u.Unlimited:
		return buckets.Credit{Postpaid: true, UsageOnly: !l.chargesIntoDebt(u), Limit: int64(u.CreditLimit)}
	}
	var due, charged money.Amount
	metered := false
	for i := range u.subscriptions {
		o := l.offeringOf[u.subscriptions[i].Key]
		due += 2 * fees(o)
		metered = metered || o != nil && len(o.Usage) > 0
	}
	for i := range u.entries {
		if e := &u.entries[i]; e.Side == charge && e.At.After(extracted.AddDate(0, -2, 0)) {
			charged += e.Amount
		}
	}
	limit := max(-u.Balance, 0) + max(due, charged)
	if metered {
		u.problems = append(u.problems,
			problem(Warning, u.Origin, "the account has no credit limit, and gets one of its debt plus two periods' charges",
				"change it after the wave").worth(limit))
	}
	return buckets.Credit{Postpaid: true, UsageOnly: true, Limit: int64(limit)}
}

// limitOpenInvoices leaves open no more than the account's debt, on the newest invoices. So an invoice that a credit
// note has cancelled is not open.
func (u *unit) limitOpenInvoices() {
	slices.SortStableFunc(u.entries, func(a, b oldEntry) int { return b.At.Compare(a.At) })
	debt, excess := max(-u.Balance, 0), money.Amount(0)
	for i := range u.entries {
		e := &u.entries[i]
		open := min(max(e.Open, 0), debt)
		debt, excess, e.Open = debt-open, excess+e.Open-open, open
		if e.Side == creditNote {
			excess -= e.Amount
		}
	}
	if excess > 0 {
		u.problems = append(u.problems,
			problem(Warning, u.Origin, "the open invoices exceed the account's debt, and only the debt is carried over",
				"correct the balance or the invoices").worth(excess))
	}
}
