package simulation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/platform/sandbox"
	"meridian/internal/setting/simtraffic"
)

// runTraffic runs the sessions of the day that has just ended, and of the days whose midnights the advance left out.
func (s *Service) runTraffic(ctx context.Context, set *Simulation, today day) error {
	midnight := s.env.Now().Truncate(time.Hour - window*time.Second)
	if set.SessionsPerMonth == 0 || s.dayOf(midnight.Add(-time.Second)) == today { // the day began between two advances
		return nil
	}
	stride := s.stride()
	if today%stride != 0 {
		return nil
	}
	people, err := s.population(ctx)
	if err != nil {
		return err
	}
	regions, err := store.Read(ctx, s.env.DB, "simulation.regions", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return sandbox.AwaitedRegions(ctx, tx, s.env)
	})
	if err != nil {
		return err
	}
	for _, region := range regions {
		err := s.runRounds(ctx, region, set.rounds(people, region, today-1, stride, midnight.Unix()))
		for d := today - stride; d < today && err == nil; d++ {
			err = s.runSamples(ctx, set, people, region, d)
		}
		if err != nil {
			return fmt.Errorf("region %s: %w", region, err)
		}
	}
	return nil
}

// rounds returns a region's sessions of some days that end with d. A service has one session, with the volume of all
// these days. An account has at most one in each round.
func (s *Simulation) rounds(
	people *population, region string, d, days day, midnight int64,
) (rounds [][]simtraffic.Session) {
	for _, a := range people.accounts {
		round := 0
		for i := range a.live {
			sub := &a.live[i]
			if sub.Home != region || time.UnixMicro(sub.CreatedAt).Unix() > midnight-window {
				continue
			}
			online := s.daysOnline(sub.Login, d, days)
			if online == 0 {
				continue
			}
			x := s.session(sub.Login, d, midnight, paysByUsage(people.offerings[sub.Offering]))
			x.Router, x.Bytes = s.Routers[region], x.Bytes*online
			if s.Habits[a.id] == badLine {
				x.Dropped, x.Bytes = true, x.Bytes/badLineLoss
			}
			if round == len(rounds) {
				rounds = append(rounds, nil)
			}
			rounds[round] = append(rounds[round], x)
			round++
		}
	}
	return rounds
}

// runRounds returns when the region has run the sessions, and the centre has booked them.
func (s *Service) runRounds(ctx context.Context, region string, rounds [][]simtraffic.Session) (err error) {
	var result simtraffic.Result
	for _, round := range rounds {
		for batch := range slices.Chunk(round, simtraffic.MaxSessions) {
			if result, err = s.ask(ctx, region, simtraffic.Query, batch); err != nil {
				return err
			}
		}
	}
	if len(rounds) == 0 {
		return nil
	}
	return sandbox.AwaitLedger(ctx, s.env, region, result.Epoch, result.Seq)
}

// ask sends a region one of the queries of package simtraffic.
func (s *Service) ask(ctx context.Context, region, query string, traffic any) (result simtraffic.Result, _ error) {
	subject, _ := json.Marshal(traffic) // numbers and strings always encode
	body, err := s.env.Core.Regions.Ask(ctx, region, query, string(subject))
	switch {
	case err != nil:
		return result, err
	case json.Unmarshal(body, &result) != nil:
		return result, errors.New("its leader does not follow the sandbox's clock")
	case result.Problem != "":
		return result, errors.New(result.Problem)
	}
	return result, nil
}
