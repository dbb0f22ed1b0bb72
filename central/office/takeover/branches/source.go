package branches

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/takeover/branches/internal/parity"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// The sides of an entry.
const (
	payment    = "payment"
	charge     = "charge"
	invoice    = "invoice"
	creditNote = "credit_note"
)

// oldEntry is a payment, a charge, an invoice or a credit note of a package.
type oldEntry struct {
	pack.Origin
	Side, ID, Subscription, Kind, Reference, Employee, Note string
	At, Due                                                 time.Time
	Amount, Open                                            money.Amount

	// What a charge was for, in Meridian's ids.
	service, offering string
	coversUntil       time.Time
}

// oldSubscription is a subscription with the key of its terms, which is empty if its plan is unknown.
type oldSubscription struct {
	pack.Subscription
	Key, Period        string
	SpeedUnknown, Free bool         // of its terms
	Terms              pack.Plan    // with its own price and speed
	Pays               money.Amount // for a period, with its discount and tax
	HadAddress         bool         // even if it loses it
	Next               *nextPlan    // nil if it has ordered none
	Steps              steps
	Attributes         []string // of its own, in Meridian

	// A closed subscription's plan, without its own price and speed.
	ListKey   string
	ListPrice money.Amount
}

// source is a package, joined by account. Accounts are known by their position in it.
type source struct {
	*worker
	file    *spoolFile
	past    *past
	network *network
	numbers map[string]int // accounts by contract number

	positions map[string]int32   // by account id
	owned     map[string][]int32 // by customer id
	logins    map[string]int32
	chosen    []bool // the run loads it
	moved     []bool // an earlier wave has

	accounts      spool[pack.Account]
	people        spool[pack.Customer]
	subscriptions spool[oldSubscription]
	closed        spool[oldSubscription]
	entries       spool[oldEntry]
	sessions      spool[pack.Session]
	openTickets   spool[pack.Ticket]
	rentedItems   spool[pack.Equipment]
	problems      spool[Problem]
	access        accessCheck
}

func rowName(o pack.Origin) string {
	if o.Source == "" {
		return fmt.Sprintf("%s:%d", o.File, o.Line)
	}
	return fmt.Sprintf("%s:%d (%s)", o.File, o.Line, oneLine(o.Source, 60))
}

func problem(severity string, o pack.Origin, message, remedy string) Problem {
	return Problem{Severity: severity, Row: rowName(o), Message: message, Remedy: remedy}
}

func badRow(severity string, o pack.Origin, bad *pack.RowError) Problem {
	return problem(severity, o, "the row cannot be read: "+strings.TrimSpace(bad.Column+" "+bad.What), bad.Remedy)
}

func (p Problem) worth(amount money.Amount) Problem {
	p.Amount = amount.String()
	return p
}

func counter(severity string) string { return severity + "s" }

// report lists a problem with its account, or at once if the package has no such account.
func (s *source) report(ctx context.Context, account string, p Problem) error {
	if i, known := s.positions[account]; known {
		return s.problems.add(s.file, i, p)
	}
	if s.run.nextAccount > 0 { // an earlier attempt has listed it
		return nil
	}
	p.Account = account
	s.run.Result.count(counter(p.Severity), 1)
	return s.emit(ctx, p.line())
}

func setOf(values []string) map[string]bool {
	out := make(map[string]bool, len(values))
	for _, v := range values {
		out[v] = true
	}
	return out
}

// join reads the package, and chooses the accounts of the run.
func (s *source) join(ctx context.Context, filter *WaveRequest) error {
	s.positions, s.owned, s.logins = map[string]int32{}, map[string][]int32{}, map[string]int32{}
	s.numbers = map[string]int{}
	closed, err := s.readAccounts(ctx, filter)
	if err != nil {
		return err
	}
	onPlan, err := s.readSubscriptions(ctx, closed, setOf(filter.Plans))
	if err != nil {
		return err
	}
	n := 0
	for i := range s.chosen {
		if s.chosen[i] = s.chosen[i] && !s.moved[i] && (onPlan[i] || len(filter.Plans) == 0) && (n < filter.Count || filter.Count == 0); s.chosen[i] {
			n++
		}
	}
	if s.total.Store(int64(n)); n == 0 && !filter.Rest {
		return conflict("no account that has not moved matches the wave's filters", "check the groups, plans and accounts")
	}
	for _, read := range []func(context.Context) error{
		s.readCustomers, s.readEntries, s.readSessions, s.readTickets, s.readEquipment, s.readAnswers, s.readProblems,
	} {
		if err := errors.Join(s.accounts.flush(s.file), s.subscriptions.flush(s.file), s.people.flush(s.file),
			s.closed.flush(s.file), s.entries.flush(s.file), s.sessions.flush(s.file),
			s.openTickets.flush(s.file), s.rentedItems.flush(s.file)); err != nil {
			return err
		}
		if err := read(ctx); err != nil {
			return err
		}
	}
	s.logins = nil
	return nil
}

func isClosed(a *pack.Account, p *pack.Package) bool {
	return a.Closed || !a.ClosedAt.IsZero() && !a.ClosedAt.After(p.Branch.ExtractedAt)
}

func (s *source) readAccounts(ctx context.Context, filter *WaveRequest) (closed []bool, err error) {
	takes, missing := filter.takes(), setOf(filter.Accounts)
	err = each(ctx, s.pack, func(a pack.Account, bad *pack.RowError) error {
		if _, repeated := s.positions[a.ID]; repeated {
			return s.report(ctx, a.ID, problem(Error, a.Origin, "an earlier account has the same id", "give each account its own id").worth(a.Balance))
		}
		if a.ID != "" {
			i := int32(len(s.chosen))
			s.positions[strings.Clone(a.ID)], s.owned[strings.Clone(a.Customer)] = i, append(s.owned[a.Customer], i)
			s.chosen = append(s.chosen, takes(&a))
			s.moved, closed = append(s.moved, s.past.moved[a.ID] != ""), append(closed, isClosed(&a, s.pack))
			s.numbers[strings.Clone(a.Number)]++
			delete(missing, a.ID)
			delete(missing, a.Number)
			if err := s.accounts.add(s.file, i, a); err != nil {
				return err
			}
		}
		if bad != nil {
			return s.report(ctx, a.ID, badRow(Error, a.Origin, bad))
		}
		return nil
	})
	if i := slices.IndexFunc(filter.Accounts, func(id string) bool { return missing[id] }); i >= 0 && err == nil {
		err = fault.Bad("accounts", "", fmt.Sprintf("the package has no account %q", filter.Accounts[i]), "give old account ids or contract numbers")
	}
	return closed, err
}

const (
	statusClosed    = "closed"
	statusSuspended = "suspended"
)

func statusOf(sub *pack.Subscription) string { return cmp.Or(strings.ToLower(sub.Status), "active") }

// fold writes a login as the old system compared it.
func (s *source) fold(login string) string { return foldLogin(s.pack, login) }

func foldLogin(p *pack.Package, login string) string {
	if p.Branch.IgnoreCase {
		return strings.ToLower(strings.TrimRight(login, " "))
	}
	return login
}

func (s *source) readSubscriptions(ctx context.Context, closed []bool, wanted map[string]bool) (onPlan []bool, err error) {
	plans, err := s.readPlans(ctx)
	for i := 0; err == nil && i < len(plans.problems); i++ {
		err = s.report(ctx, "", plans.problems[i])
	}
	if err != nil {
		return nil, err
	}
	onPlan = make([]bool, len(closed))
	addresses, former := map[string]bool{}, map[string]bool{} // former: logins that only closed subscriptions have
	firstMAC := map[string]string{}
	return onPlan, each(ctx, s.pack, func(sub pack.Subscription, bad *pack.RowError) (err error) {
		i, known := s.positions[sub.Account]
		mac := loginrule.ParseMAC(strings.TrimSpace(sub.MAC))
		if holder, has := s.logins[s.fold(sub.Login)]; has && holder == i && !former[s.fold(sub.Login)] && mac != "" && mac != firstMAC[s.fold(sub.Login)] {
			sub.Login = loginrule.AtDevice(sub.Login, mac) // a further service of the login
		}
		login := strings.Clone(s.fold(sub.Login))
		_, taken := s.logins[login]
		switch {
		case bad != nil:
			return s.report(ctx, sub.Account, badRow(Error, sub.Origin, bad))
		case statusOf(&sub) == statusClosed || known && closed[i]:
			if known {
				if err := s.closed.add(s.file, i, s.closedSubscription(&sub, plans)); err != nil {
					return err
				}
			}
			if known && !taken {
				s.logins[login], former[login] = i, true
			}
			return s.report(ctx, sub.Account,
				problem(Warning, sub.Origin,
					"the subscription or its account is closed, so only the history is carried over", ""))
		case !known:
			return s.report(ctx, sub.Account,
				problem(Error, sub.Origin, "the subscription's account is not in the package",
					"add the account, or close the subscription"))
		case login == "":
		case taken && !former[login]:
			err = s.report(ctx, sub.Account, problem(Error, sub.Origin, "an earlier subscription has the same login",
				"close or rename one of the two, or give the later one of an account a mac of its own"))
		default:
			s.logins[login] = i
			if delete(former, login); mac != "" {
				firstMAC[login] = mac
			}
		}
		p, fixed := plans.of(&sub), sub.Address != "" // as the map has listed it
		next := s.nextPlanOf(&sub, plans)
		if addresses[sub.Address] {
			sub.Address = ""
			err = errors.Join(err,
				s.report(ctx, sub.Account,
					problem(Warning, sub.Origin, "an earlier subscription has the same fixed address, so this one gets none", "give it another address")))
		} else if sub.Address != "" {
			addresses[strings.Clone(sub.Address)] = true
		}
		row := oldSubscription{Subscription: sub, HadAddress: fixed, Next: next}
		if p != nil {
			row.Key, row.Period, row.SpeedUnknown, row.Free = p.Key, p.Period, p.SpeedUnknown, p.Price == money.Amount(0).String()
			row.Terms, row.Pays = p.terms, sub.OldFee(p.terms, time.Time{}, s.pack.Branch.Currency)
			row.DownKbps, row.UpKbps, row.Sessions = p.DownKbps, p.UpKbps, cmp.Or(sub.Sessions, plans.byID[sub.Plan].Sessions)
		}
		onPlan[i] = onPlan[i] || wanted[sub.Plan] || wanted[row.Key]
		return errors.Join(err, s.subscriptions.add(s.file, i, row))
	})
}

// closedSubscription adds the terms that the history needs. Its plan may be unknown, and need not be mapped.
func (s *source) closedSubscription(sub *pack.Subscription, plans *oldPlans) oldSubscription {
	row := oldSubscription{Subscription: *sub}
	if p := plans.of(sub); p != nil {
		listed := plans.of(&pack.Subscription{Plan: sub.Plan})
		row.Key, row.Period, row.Terms = p.Key, p.Period, p.terms
		row.ListKey, row.ListPrice = listed.Key, listed.terms.Price
		row.Pays = sub.OldFee(p.terms, time.Time{}, s.pack.Branch.Currency)
	}
	return row
}

func (s *source) readCustomers(ctx context.Context) error {
	return each(ctx, s.pack, func(c pack.Customer, bad *pack.RowError) (err error) {
		if len(s.owned[c.ID]) == 0 {
			return s.report(ctx, "", problem(Warning, c.Origin, "the customer has no account, and is left out", ""))
		}
		for _, i := range s.owned[c.ID] {
			if bad != nil {
				err = errors.Join(err, s.problems.add(s.file, i, badRow(Error, c.Origin, bad)))
			}
			if s.chosen[i] || s.moved[i] {
				err = errors.Join(err, s.people.add(s.file, i, c))
			}
		}
		return err
	})
}

// readEntries reads the history. A row that is left out changes no balance, since the account's row has that.
func (s *source) readEntries(ctx context.Context) error {
	add := func(account string, e oldEntry, bad *pack.RowError) error {
		switch i, known := s.positions[account]; {
		case bad != nil:
			return s.report(ctx, account, badRow(Warning, e.Origin, bad).worth(e.Amount))
		case !known:
			return s.report(ctx, account,
				problem(Warning, e.Origin, "the row's account is not in the package, so it is left out",
					"find out whose it is").worth(e.Amount))
		case !inRange(e.Amount) || !inRange(e.Open) || len(e.ID) > maxText:
			return s.report(ctx, account,
				problem(Warning, e.Origin, "the amount is too large or the id too long, so the row is left out",
					"correct it").worth(e.Amount))
		case s.chosen[i] || s.moved[i]:
			return s.entries.add(s.file, i, e)
		}
		return nil
	}
	return errors.Join(each(ctx, s.pack, func(p pack.Payment, bad *pack.RowError) error {
		return add(p.Account, oldEntry{Origin: p.Origin, Side: payment, ID: p.ID, At: p.Time, Amount: p.Amount,
			Kind:      cmp.Or(strings.ToLower(p.Method), "other"),
			Reference: p.Reference, Employee: p.Employee, Note: p.Note}, bad)
	}), each(ctx, s.pack, func(c pack.Charge, bad *pack.RowError) error {
		return add(c.Account, oldEntry{Origin: c.Origin, Side: charge, ID: c.ID, At: c.Time, Amount: c.Amount, Kind: cmp.Or(strings.ToLower(c.Kind), "fee"),
			Subscription: c.Subscription, Employee: c.Employee, Note: c.Note}, bad)
	}), each(ctx, s.pack, func(v pack.Invoice, bad *pack.RowError) error {
		e := oldEntry{Origin: v.Origin, Side: invoice, ID: v.ID, At: v.Date, Due: v.Due, Amount: v.Total, Open: v.Open, Reference: cmp.Or(v.Number, v.ID)}
		if v.Total < 0 {
			e.Side, e.Amount, e.Open = creditNote, -v.Total, 0
		}
		return add(v.Account, e, bad)
	}))
}

func inRange(a money.Amount) bool { return a >= -tariff.MaxPrice && a <= tariff.MaxPrice }

func (s *source) readSessions(ctx context.Context) error {
	return each(ctx, s.pack, func(row pack.Session, bad *pack.RowError) error {
		switch i, known := s.logins[s.fold(row.Login)]; {
		case bad != nil:
			return s.report(ctx, "", badRow(Warning, row.Origin, bad))
		case !known:
			return s.report(ctx, "", problem(Warning, row.Origin, "no subscription has the session's login, so it is left out", ""))
		case s.chosen[i] || s.moved[i]:
			return s.sessions.add(s.file, i, row)
		}
		return nil
	})
}

func (s *source) readProblems(ctx context.Context) error {
	return each(ctx, s.pack, func(row pack.Problem, _ *pack.RowError) error {
		what := "the extract left a row out: "
		if row.Carried {
			what = "the extract changed a row: "
		}
		return s.report(ctx, row.Account, problem(Warning, row.Origin, what+row.What, "").worth(row.Amount))
	})
}

// units returns the accounts of partition n with all their rows.
func (s *source) units(n int) ([]unit, error) {
	units := make([]unit, min(partitionSize, len(s.chosen)-n*partitionSize))
	for i := range units {
		units[i].position = n*partitionSize + i
	}
	return units, errors.Join(
		s.accounts.read(s.file, n, units, func(u *unit, a pack.Account) { u.Account = a }),
		s.people.read(s.file, n, units, func(u *unit, c pack.Customer) { u.people = append(u.people, c) }),
		s.subscriptions.read(s.file, n, units, func(u *unit, sub oldSubscription) { u.subscriptions = append(u.subscriptions, sub) }),
		s.closed.read(s.file, n, units, func(u *unit, sub oldSubscription) { u.closed = append(u.closed, sub) }),
		s.entries.read(s.file, n, units, func(u *unit, e oldEntry) { u.entries = append(u.entries, e) }),
		s.sessions.read(s.file, n, units, func(u *unit, row pack.Session) { u.sessions = append(u.sessions, row) }),
		s.openTickets.read(s.file, n, units, func(u *unit, row pack.Ticket) { u.tickets = append(u.tickets, row) }),
		s.rentedItems.read(s.file, n, units, func(u *unit, row pack.Equipment) { u.items = append(u.items, row) }),
		s.access.answers.read(s.file, n, units, func(u *unit, a parity.Old) { u.answers = append(u.answers, a) }),
		s.problems.read(s.file, n, units, func(u *unit, p Problem) { u.problems = append(u.problems, p) }))
}
