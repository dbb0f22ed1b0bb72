package simulation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central/office/internal/sandbox"
	"meridian/central/store"
	"meridian/internal/simtraffic"
)

// runTraffic runs the sessions of the day that has just ended.
func (s *Service) runTraffic(ctx context.Context, set *Simulation, today day) error {
	midnight := s.env.Now().Truncate(time.Hour - window*time.Second)
	if set.SessionsPerMonth == 0 || s.dayOf(midnight.Add(-time.Second)) == today { // the day began between two advances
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
		if err := s.runRounds(ctx, region, set.rounds(people, region, today-1, midnight.Unix())); err != nil {
			return fmt.Errorf("region %s: %w", region, err)
		}
	}
	return nil
}

// rounds returns a region's sessions of a day. An account has at most one in each round.
func (s *Simulation) rounds(people *population, region string, d day, midnight int64) (rounds [][]simtraffic.Session) {
	for _, a := range people.accounts {
		round := 0
		for i := range a.live {
			sub := &a.live[i]
			if sub.Home != region || time.UnixMicro(sub.CreatedAt).Unix() > midnight-window || !s.online(sub.Login, d) {
				continue
			}
			if round == len(rounds) {
				rounds = append(rounds, nil)
			}
			rounds[round] = append(rounds[round], s.session(sub.Login, d, midnight, paysByUsage(people.offerings[sub.Offering])))
			round++
		}
	}
	return rounds
}

// runRounds returns when the region has run the sessions, and the centre has booked them.
func (s *Service) runRounds(ctx context.Context, region string, rounds [][]simtraffic.Session) error {
	var result simtraffic.Result
	for _, round := range rounds {
		for batch := range slices.Chunk(round, simtraffic.MaxSessions) {
			subject, _ := json.Marshal(batch) // numbers and strings always encode
			body, err := s.env.Core.Regions.Ask(ctx, region, simtraffic.Query, string(subject))
			switch {
			case err != nil:
				return err
			case json.Unmarshal(body, &result) != nil:
				return errors.New("its leader does not follow the sandbox's clock")
			case result.Problem != "":
				return errors.New(result.Problem)
			}
		}
	}
	if len(rounds) == 0 {
		return nil
	}
	return sandbox.AwaitLedger(ctx, s.env, region, result.Epoch, result.Seq)
}
