package branches

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/office/takeover/branches/internal/parity"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/takeover/pack"
)

// A dry run lists the access differences. A wave finds them again, with the newest answers, and holds back each account
// that has one without a waiver.

// Counts of a dry run, and the classes of its differences.
const (
	comparedCount   = "logins_compared"
	uncomparedCount = "logins_not_compared"
	// AccessCount counts the differences that need a fix or a waiver.
	AccessCount = "access_differences"

	expected    = "expected"
	unexplained = "unexplained"

	unexplainedMessage = "an access difference is unexplained"

	differenceKey = "access-" // begins the key of a difference
)

// accessCheck holds the old answers of a run's accounts.
type accessCheck struct {
	answers    spool[parity.Old]
	waived     map[string]decision
	forecaster parity.Forecaster
}

// readAnswers joins the old answers to their accounts, and reports the logins that the package lacks.
func (s *source) readAnswers(ctx context.Context) (err error) {
	if complete, err := s.collect(ctx, &s.branch, s.fenced); err != nil {
		return err
	} else if note := "The region's latest proxied logins could not be collected, and are not compared."; !complete &&
		!slices.Contains(s.run.Result.Notes, note) {
		s.run.Result.Notes = append(s.run.Result.Notes, note)
	}
	if s.access.waived, err = store.Read(ctx, s.DB, "branches.waivers", func(ctx context.Context, tx store.Tx) (map[string]decision, error) {
		return readDecisions(ctx, tx, s.branch.ID, differenceList)
	}); err != nil {
		return err
	}
	strangers := map[string][]parity.Old{}
	add := func(a parity.Old) error {
		login := s.fold(a.Login)
		a.Shared = s.network.mayBeForeign(&a)
		switch i, known := s.logins[login]; {
		case login == "", s.network.isForeign(&a, known):
		case known && s.chosen[i]:
			return s.access.answers.add(s.file, i, a)
		case !known && (a.Accepted || a.Source == parity.Rules):
			strangers[login] = append(strangers[login], a)
		}
		return nil
	}
	if err := each(ctx, s.pack, func(row pack.Access, bad *pack.RowError) error {
		answer := strings.ToLower(row.Answer)
		if bad == nil && answer != pack.Accept && answer != pack.Reject {
			bad = &pack.RowError{Column: "answer", What: "is neither accept nor reject", Remedy: "write one of the two"}
		}
		if bad != nil {
			return s.report(ctx, "", badRow(Error, row.Origin, bad))
		}
		return add(parity.Old{Source: parity.Rules, Login: row.Login, Subscription: row.Subscription,
			Reason: oneLine(row.Reason, maxText), Address: row.Address,
			At: s.pack.Branch.ExtractedAt.Unix(), EndsAt: max(row.EndsAt.Unix(), 0), DownKbps: row.DownKbps, UpKbps: row.UpKbps,
			Accepted: answer == pack.Accept, SpeedUnknown: row.SpeedUnknown})
	}); err != nil {
		return err
	}
	if err := cmp.Or(s.eachAnswer(ctx, add), s.access.answers.flush(s.file)); err != nil || s.run.nextAccount > 0 {
		return err
	}
	for _, login := range slices.Sorted(maps.Keys(strangers)) {
		for _, p := range s.judge(login, "", nil, strangers[login], 0) {
			if err := s.report(ctx, "", p); err != nil {
				return err
			}
		}
		if err := s.emit(ctx); err != nil {
			return err
		}
	}
	return nil
}

// judge compares one login. A dry run lists its differences with the next commit. A wave gets those without a waiver
// as problems, which name no login because they outlive the package.
func (s *source) judge(login, account string, service *parity.Service, answers []parity.Old, lastPayment int64) (problems []Problem) {
	list, compared := parity.Compare(service, answers, s.pack.Branch.ExtractedAt.Unix(), lastPayment)
	listing := s.run.Kind == KindDryRun
	switch {
	case listing && compared:
		s.run.Result.count(comparedCount, 1)
	case listing && service != nil:
		s.run.Result.count(uncomparedCount, 1)
	}
	for _, found := range list {
		d := Difference{Cause: found.Cause, Login: login, Account: account, Old: found.Old, New: found.New, Reason: found.Reason, Sources: found.Sources}
		if d.Key = differenceKey + digest(d.Cause, login); d.Cause == parity.Speed || d.Cause == parity.SpeedUnknown || d.Cause == parity.Address {
			d.Key = differenceKey + digest(d.Cause, login, d.New) // a waiver does not cover another mapping
		}
		if d.NAS = found.NAS; d.Cause == parity.Reply || d.Cause == parity.Sessions || d.Cause == parity.Number {
			d.Key = differenceKey + digest(d.Cause, login, d.Old, d.New)
		}
		cause := parity.CauseOf(d.Cause)
		_, waived := s.access.waived[d.Key]
		switch {
		case listing:
			class := expected
			if !cause.Expected {
				class = unexplained
				s.run.Result.count(AccessCount, 1)
			}
			s.pending = append(s.pending, line{list: differenceList, class: class, topic: d.Cause, key: d.Key, subjects: subject("account", account), value: d})
		case !cause.Expected && !waived:
			problems = append(problems, Problem{Severity: Error, Row: d.Key, Message: unexplainedMessage + ": " + cause.Title,
				Remedy: "repeat the dry run, then fix or waive its access differences"})
		}
	}
	return problems
}

// compareAccess compares the logins of a converted account.
func (l *loader) compareAccess(u *unit) error {
	services := make([]parity.Service, len(u.subscriptions))
	for i := range services {
		if i >= len(u.target.Subscriptions) || u.target.Subscriptions[i].Offering == "" {
			return nil // an error holds the account back
		}
		old, sub := &u.subscriptions[i], &u.target.Subscriptions[i]
		// A wave also bars a service that has not begun or has ended by its own time, which is later than the extract.
		dated := statusOf(&old.Subscription) == "active" || statusOf(&old.Subscription) == statusSuspended
		paused := old.Steps.Pause && old.Steps.PauseUntil == 0
		services[i] = parity.Service{Offering: l.offeringOf[old.Key], PaidUntil: sub.PaidUntil,
			StartsAt: max(old.StartsAt.Unix(), 0), EndsAt: max(old.EndsAt.Unix(), 0), Discounts: old.Steps.Discounts,
			Barred: sub.Barred && !dated || paused, Suspended: old.Steps.Suspend, NoPassword: sub.Password != old.Password,
			Address: sub.Address, MAC: old.MAC, PasswordType: sub.PasswordType}
		if statusOf(&old.Subscription) == statusPaused {
			services[i].StartsAt = max(services[i].StartsAt, old.PausedUntil.Unix())
		}
		if change := old.Steps.Change; change.Offering != "" {
			services[i].Next, services[i].NextAt = l.offeringOf[old.Next.Key], change.At
		}
		if old.Login != "" {
			l.carryReply(old, &services[i])
		}
		if logsInByMAC(&old.Subscription) {
			services[i].NoPassword = false
			if !l.network.admitsByMAC {
				services[i].Known = append(services[i].Known, parity.Difference{Cause: parity.ByMAC, Old: parity.Accept, New: parity.Reject})
			}
		}
		if i == 0 && u.numberUse.taken {
			services[i].Known = append(services[i].Known, parity.Difference{Cause: parity.Number, Old: u.Number})
		} else if i == 0 && u.numberUse.branch != "" {
			services[i].Known = append(services[i].Known, parity.Difference{Cause: parity.SharedNumber, Old: u.Number})
		}
	}
	if len(u.answers) > 0 {
		funds := parity.Funds{
			Lasting:  u.target.Balance + money.Amount(u.target.Credit.Limit),
			Promised: money.Amount(u.target.Credit.Promised), PromisedUntil: u.CreditUntil.Unix(),
		}
		if err := l.access.forecaster.Forecast(l.pack.Branch.ExtractedAt.Unix(), funds, services); err != nil {
			return conflict("the fees of account "+u.ID+" cannot be worked out: "+err.Error(), "map its plan to another offering")
		}
	}
	var lastPayment int64
	for i := range u.entries {
		if e := &u.entries[i]; e.Side == payment {
			lastPayment = max(lastPayment, e.At.Unix())
		}
	}
	own, strangers := make([][]parity.Old, len(services)), map[string][]parity.Old{}
	for _, a := range u.answers {
		login := l.fold(a.Login)
		if i := l.serviceOf(u, &a); i >= 0 {
			own[i] = append(own[i], a)
		} else {
			strangers[login] = append(strangers[login], a)
		}
	}
	for i := range services {
		if u.subscriptions[i].Login == "" && len(services[i].Known) == 0 { // only its fees count
			continue
		}
		u.problems = append(u.problems, l.judge(l.fold(u.subscriptions[i].Login), u.ID, &services[i], own[i], lastPayment)...)
	}
	for _, login := range slices.Sorted(maps.Keys(strangers)) {
		u.problems = append(u.problems, l.judge(login, u.ID, nil, strangers[login], lastPayment)...)
	}
	return nil
}

// serviceOf returns the position of the subscription that an old answer is about, or -1. Of a login's several services
// it is the one that the answer names, or else that of its device.
func (l *loader) serviceOf(u *unit, a *parity.Old) int {
	login := l.fold(a.Login)
	if i := slices.IndexFunc(u.subscriptions, func(sub oldSubscription) bool {
		mac := loginrule.ParseMAC(sub.MAC)
		return l.fold(sub.Login) == loginrule.AtDevice(login, mac) && (a.Subscription == sub.ID || a.Subscription == "" && loginrule.ParseMAC(a.MAC) == mac)
	}); i >= 0 {
		return i
	}
	return slices.IndexFunc(u.subscriptions, func(sub oldSubscription) bool {
		return cmp.Or(a.Subscription, sub.ID) == sub.ID && l.fold(sub.Login) == login
	})
}
