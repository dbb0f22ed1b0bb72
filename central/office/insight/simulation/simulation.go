// Package simulation invents what customers do while the clock of a sandbox advances: they use the network, and pay on
// time, late or never. See docs/start/sandbox.md.
//
// It works at each midnight, where the clock stops anyway. Every choice is a function of the seed, a login and the
// date, and every session and payment has an id that follows from those. A day can therefore be repeated after a crash.
package simulation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/settings"
	"meridian/central/office/kit/tz"
	"meridian/central/office/payments/intake"
	"meridian/central/office/platform/sandbox"
	"meridian/internal/pure/tariff"
)

// subscriptionsPerRead bounds one query.
const subscriptionsPerRead = 5000

// Service is the invented behaviour.
type Service struct {
	env    *feature.Env
	zone   *time.Location
	intake *intake.Service

	people   *population // read for the traffic, and used again for the payments of the same stop
	peopleAt time.Time
}

// Register adds the routes and the traffic. It must precede all other timed work. The traffic then meets regions that
// are at rest, and is booked before anything else looks at the books.
func Register(env *feature.Env) *Service {
	s := &Service{env: env, zone: tz.Of(env.Installation)}
	s.routes()
	env.Agenda.Add(agenda.Task{Name: "simulate traffic", Step: s.daily(trafficRow, s.runTraffic)})
	return s
}

// PayThrough adds the payments. It must follow the projections, which say what is unpaid.
func (s *Service) PayThrough(in *intake.Service) {
	s.intake = in
	s.env.Agenda.Add(agenda.Task{Name: "simulate payments", Step: s.daily(paymentsRow, s.runPayments)})
}

// Names of the rows in the sandbox's state.
const (
	settingsRow = "simulation"
	trafficRow  = "simulation.traffic"  // the last day that is done
	paymentsRow = "simulation.payments" // the same
	progressRow = "simulation.payers"
)

// daily returns a step that works once on each day that begins while the simulation is on.
func (s *Service) daily(row string, work func(context.Context, *Simulation, day) error) func(context.Context) error {
	var seen day
	return func(ctx context.Context) error {
		today := s.dayOf(s.env.Now())
		if today == seen {
			return nil
		}
		var done day
		set, err := store.Read(ctx, s.env.DB, "simulation.due", func(ctx context.Context, tx store.Tx) (Simulation, error) {
			set, err := loadSettings(ctx, tx)
			if err == nil && set.Enabled {
				done, err = settings.Load(ctx, tx, sandbox.StateRow(row), today)
			}
			return set, err
		})
		if err == nil && set.Enabled && done < today {
			if err = work(ctx, &set, today); err == nil {
				err = s.env.DB.Do(ctx, "simulation.done", func(ctx context.Context, tx store.Tx) error {
					return settings.Save(ctx, tx, sandbox.StateRow(row), today)
				})
			}
		}
		if err == nil {
			seen = today
		}
		return err
	}
}

func (s *Service) dayOf(t time.Time) day { return dateOf(t.In(s.zone)) }

// stride is how many days lie between two midnights at which the clock stops.
func (s *Service) stride() day { return day(agenda.PaceOf(s.env.Agenda).Days()) }

// account is an account that has, or had, a subscription.
type account struct {
	id   string
	key  string                  // its first login, which unlike the id is the same in every sandbox
	live []accounts.Subscription // by login
}

// population is everybody who can behave.
type population struct {
	accounts  []*account // by key
	offerings map[string]*tariff.Offering
}

// population reads the accounts and the newest versions of their offerings.
func (s *Service) population(ctx context.Context) (_ *population, err error) {
	if now := s.env.Now(); s.people == nil || now.Sub(s.peopleAt) > time.Second {
		s.people, err = store.Read(ctx, s.env.DB, "simulation.population", s.readPopulation)
		s.peopleAt = now
	}
	if err != nil {
		s.people = nil
	}
	return s.people, err
}

func (s *Service) readPopulation(ctx context.Context, tx store.Tx) (*population, error) {
	all, err := s.subscriptions(ctx, tx)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, func(a, b accounts.Subscription) int { return cmp.Compare(a.Login, b.Login) })
	out := &population{offerings: map[string]*tariff.Offering{}}
	byID := map[string]*account{}
	for i := range all {
		sub := &all[i]
		a := byID[sub.Account]
		if a == nil {
			a = &account{id: sub.Account, key: sub.Login}
			byID[a.id], out.accounts = a, append(out.accounts, a)
		}
		if sub.Terminated || sub.Barred {
			continue
		}
		a.live = append(a.live, *sub)
		if out.offerings[sub.Offering] == nil {
			o, err := s.env.Core.Catalog.Latest(ctx, tx, "offering", sub.Offering)
			if err != nil {
				return nil, err
			}
			out.offerings[sub.Offering] = &o
		}
	}
	return out, nil
}

func (s *Service) subscriptions(ctx context.Context, tx store.Tx) (all []accounts.Subscription, _ error) {
	regions, err := s.env.Core.Registry.ListTx(ctx, tx)
	if err != nil {
		return nil, err
	}
	for i := range regions {
		for after := ""; ; after = all[len(all)-1].ID {
			page, err := s.env.DB.Accounts(tx).SubscriptionsAt(ctx, regions[i].Name, after, subscriptionsPerRead)
			if err != nil {
				return nil, err
			}
			if all = append(all, page...); len(page) < subscriptionsPerRead {
				break
			}
		}
	}
	return all, nil
}
