package parallel

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"testing"
	"time"

	"meridian/internal/takeover/pack"
	"meridian/internal/testkit/oldisp"
)

var modelWays = map[oldisp.Way]Way{
	oldisp.Calendar: Calendar | WholeMonths,
	oldisp.Daily:    Daily | WholeMonths,
	oldisp.Debt:     Calendar | Debt | WholeMonths,
}

func rows[T pack.Row](t *testing.T, p *pack.Package) (all []T) {
	for row, err := range pack.Rows[T](t.Context(), p) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, row)
	}
	return all
}

// modelBranch is an invented branch with thirteen months of history.
type modelBranch struct {
	*pack.Package
	accounts []Account
	plans    map[string]pack.Plan
}

func newModelBranch(t *testing.T, way oldisp.Way, seed uint64, with oldisp.Extract) *modelBranch {
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for name, text := range oldisp.After("m", way, 60, seed, on(3, 1), 365+31+22).Tables(with) {
		table, err := archive.Create(name + ".csv")
		if _, failed := table.Write([]byte(text)); errors.Join(err, failed) != nil {
			t.Fatal(err, failed)
		}
	}
	closed := archive.Close()
	p, err := pack.Read(bytes.NewReader(packed.Bytes()), int64(packed.Len()))
	if errors.Join(closed, err) != nil {
		t.Fatal(closed, err)
	}
	b := &modelBranch{Package: p, plans: map[string]pack.Plan{}}
	for _, plan := range rows[pack.Plan](t, p) {
		b.plans[plan.ID] = plan
	}
	for _, a := range rows[pack.Account](t, p) {
		b.accounts = append(b.accounts, Account{Account: a, Prepaid: true})
	}
	of, service := map[string]*Account{}, map[string]int32{}
	for i := range b.accounts {
		of[b.accounts[i].ID] = &b.accounts[i]
	}
	for _, s := range rows[pack.Subscription](t, p) {
		a := of[s.Account]
		service[s.ID], a.Services = int32(len(a.Services)), append(a.Services, Service{Subscription: s})
	}
	for _, h := range rows[pack.PastState](t, p) {
		s := &of[h.Subscription].Services[0]
		s.History = append(s.History, h)
	}
	for _, x := range rows[pack.Payment](t, p) {
		of[x.Account].Entries = append(of[x.Account].Entries, Entry{x.Time.Unix(), x.Amount, Payment, NoService})
	}
	for _, x := range rows[pack.Charge](t, p) {
		of[x.Account].Entries = append(of[x.Account].Entries, Entry{x.Time.Unix(), x.Amount, Fee, service[x.Subscription]})
	}
	for _, x := range rows[pack.Session](t, p) {
		of[x.Login].Sessions = append(of[x.Login].Sessions, Session{Start: x.Start.Unix(), Stop: x.Stop.Unix()})
	}
	return b
}

// replay compares the branch under offerings that charge in one way.
func (b *modelBranch) replay(t *testing.T, way Way) ([]Line, []Proposal) {
	from, until, err := Period(b.Branch, b.Location(), "", "")
	if err != nil {
		t.Fatal(err)
	}
	terms := map[string]*Terms{}
	for id, plan := range b.plans {
		o, err := Draft(id, way.Apply(plan), "EUR", b.Branch.Zone)
		if err != nil {
			t.Fatal(err)
		}
		terms[id] = &Terms{Key: id, Plan: plan, Offering: &o}
	}
	r := New(&b.Branch, b.plans, from, until, func(s *pack.Subscription, _ time.Time) *Terms { return terms[s.Plan] })
	lines := r.Compare(b.accounts)
	return lines, r.Proposals()
}

func TestTheRightWayFitsTheModel(t *testing.T) {
	extracts := []oldisp.Extract{{History: true, Sessions: true}, {Sessions: true}, {}}
	for old, way := range modelWays {
		for seed, with := range extracts {
			t.Run(fmt.Sprintf("%s %+v", old, with), func(t *testing.T) {
				b := newModelBranch(t, old, uint64(seed), with)
				lines, proposals := b.replay(t, way)
				months, equal, odd := 0, 0, 0
				for _, l := range lines {
					if months += len(l.Months); l.Class == Equal {
						equal++
					} else if l.Class == Unexplained && l.Cause != CauseCutOff {
						odd++
					}
				}
				// Without history, nothing shows a plan or a freeze that came and went while the balance was too low. The free
				// days after such a freeze look like days on credit.
				if with.History && equal != len(lines) || odd > len(lines)/30 {
					t.Errorf("%d accounts are equal, and %d have an unexpected difference", equal, odd)
				}
				least := cmp.Or(map[bool]int{true: 10}[with.History], 3) // most accounts have changed their plan
				if len(proposals) > 0 || months < least*len(lines) {
					t.Errorf("%d months were compared, and the proposals are %+v", months, proposals)
				}
			})
		}
	}
}

func TestEachWrongWayIsNamed(t *testing.T) {
	for old, right := range modelWays {
		b := newModelBranch(t, old, 9, oldisp.Extract{History: true, Sessions: true})
		for _, wrong := range []Way{0, Calendar, Calendar | WholeMonths, Daily | WholeMonths, Calendar | Debt, Arrears} {
			if wrong == right {
				continue
			}
			_, proposals := b.replay(t, wrong)
			if len(proposals) != len(b.plans) {
				t.Errorf("%s charged as %s: the proposals are %+v", old, wrong, proposals)
			}
			for _, p := range proposals {
				if p.Way != right || p.Accounts == 0 {
					t.Errorf("%s charged as %s: the proposal is %+v", old, wrong, p)
				}
			}
		}
	}
}
