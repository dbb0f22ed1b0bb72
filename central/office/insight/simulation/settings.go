package simulation

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
	"meridian/central/office/platform/sandbox"
	"meridian/internal/pure/money"
)

const (
	maxHabits = 1000
	maxTopUp  = 1_000_000 * money.Micro
	// bySeed removes an account's own habit.
	bySeed = "auto"
)

// Simulation says how customers behave while a sandbox's clock advances.
type Simulation struct {
	Enabled           bool              `json:"enabled"`
	Seed              int64             `doc:"The same seed gives the same behaviour." json:"seed"`
	LatePercent       int64             `doc:"The share of accounts that pay late." json:"late_percent"`
	NeverPercent      int64             `doc:"The share of accounts that never pay. The rest pay on time." json:"never_percent"`
	SessionsPerMonth  int64             `doc:"Sessions of each subscriber in 30 days." json:"sessions_per_month"`
	GigabytesPerMonth int64             `doc:"A subscriber's average volume. It is a tenth on a plan with usage prices and no fee." json:"gigabytes_per_month"`
	TopUp             string            `doc:"What a prepaid account on such a plan pays when its balance is low." json:"top_up"`
	Habits            map[string]string `doc:"Accounts with a habit of their own: on_time, late, never or bad_line." json:"habits"`
	Routers           map[string]string `doc:"By region, the NAS of its sessions." json:"routers,omitempty"`
}

// SimulationChange is the request to change the simulation.
type SimulationChange struct {
	Enabled           *bool             `flag:"simulate" help:"invent traffic and payments; each of the flags that tune this implies it" json:"enabled,omitempty"`
	Seed              *int64            `help:"the {number} from which the invented behaviour follows (at first 1)" json:"seed,omitempty"`
	LatePercent       *int64            `flag:"pay-late" help:"{percent} of accounts that pay late (at first 15)" json:"late_percent,omitempty" maximum:"100" minimum:"0"`
	NeverPercent      *int64            `flag:"pay-never" help:"{percent} of accounts that never pay (at first 5)" json:"never_percent,omitempty" maximum:"100" minimum:"0"`
	SessionsPerMonth  *int64            `flag:"sessions" help:"{number} of invented sessions per subscriber and month, 0 to 30 (at first 4)" json:"sessions_per_month,omitempty" maximum:"30" minimum:"0"`
	GigabytesPerMonth *int64            `flag:"gigabytes" help:"average {volume} per subscriber and month (at first 80)" json:"gigabytes_per_month,omitempty" maximum:"10000" minimum:"0"`
	TopUp             *string           `json:"top_up,omitempty" maxLength:"30"`
	Habits            map[string]string `doc:"By account: on_time, late, never, bad_line, or auto to leave it to the seed again. Other accounts keep theirs." flag:"habit" help:"{account=habit} pairs; a habit is on_time, late, never, bad_line, or auto to leave it to the seed" json:"habits,omitempty"`
	Routers           []string          `doc:"Ids of NAS, at most one in each region. Its sessions are then on that NAS's ports." json:"routers,omitempty" maxItems:"100"`
}

func loadSettings(ctx context.Context, tx store.Tx) (Simulation, error) {
	return settings.Load(ctx, tx, sandbox.StateRow(settingsRow), Simulation{
		Seed: 1, LatePercent: 15, NeverPercent: 5, SessionsPerMonth: 4, GigabytesPerMonth: 80, TopUp: "20.00", Habits: map[string]string{},
	})
}

func (s *Service) routes() {
	const path = "/v1/clock/simulation"
	readtx.Get(s.env, api.Op{Path: path, ID: "get-simulation", Summary: "Get the settings of a sandbox's invented behaviour",
		Tag: "Sandbox", Permission: access.JobsRead, Scope: api.National}, readtx.Plain(loadSettings))
	api.Post(s.env.API, api.Op{Path: path, ID: "set-simulation", Summary: "Invent traffic and payments while a sandbox's clock advances",
		Description: "Fields that are left out stay as they are. The behaviour begins at the next midnight.",
		Tag:         "Sandbox", Permission: access.JobsManage, Scope: api.National}, s.change)
}

func (s *Service) change(ctx context.Context, tx store.Tx, c *api.Call, in SimulationChange) (Simulation, error) {
	if s.env.Sandbox == nil {
		return Simulation{}, fault.New(fault.Conflict, "", "", "this is a production installation, in which nothing is invented",
			"make a sandbox with meridian up --sandbox or meridian restore --sandbox")
	}
	before, err := loadSettings(ctx, tx)
	if err != nil {
		return before, err
	}
	c.Object, c.Before = "clock/simulation", before
	set := before
	settings.Change(&set.Enabled, in.Enabled)
	settings.Change(&set.Seed, in.Seed)
	settings.Change(&set.LatePercent, in.LatePercent)
	settings.Change(&set.NeverPercent, in.NeverPercent)
	settings.Change(&set.SessionsPerMonth, in.SessionsPerMonth)
	settings.Change(&set.GigabytesPerMonth, in.GigabytesPerMonth)
	settings.Change(&set.TopUp, in.TopUp)
	if set.Habits, err = s.nameHabits(ctx, tx, before.Habits, in.Habits); err != nil {
		return set, err
	}
	if in.Routers != nil {
		if set.Routers, err = s.routersByRegion(ctx, tx, in.Routers); err != nil {
			return set, err
		}
	}
	if err := set.validate(); err != nil {
		return set, err
	}
	if set.Enabled && !before.Enabled {
		for _, row := range []string{trafficRow, paymentsRow} {
			if err := settings.Save(ctx, tx, sandbox.StateRow(row), s.dayOf(s.env.Now())); err != nil {
				return set, err
			}
		}
	}
	return set, settings.Save(ctx, tx, sandbox.StateRow(settingsRow), set)
}

func (s *Service) nameHabits(ctx context.Context, tx store.Tx, before, changes map[string]string) (map[string]string, error) {
	out := maps.Clone(before)
	for _, id := range slices.Sorted(maps.Keys(changes)) {
		switch habit := changes[id]; habit {
		case bySeed:
			delete(out, id)
		case onTime, late, never, badLine:
			if _, err := s.env.Core.Accounts.Account(ctx, tx, "habits", id); err != nil {
				return nil, err
			}
			if out[id] = habit; len(out) > maxHabits {
				return nil, fault.Bad("habits", id, fmt.Sprintf("at most %d accounts can have a habit of their own", maxHabits),
					"use late_percent and never_percent")
			}
		default:
			return nil, fault.Bad("habits", habit, "this is not a habit", "use on_time, late, never, bad_line or auto")
		}
	}
	return out, nil
}

func (s *Service) routersByRegion(ctx context.Context, tx store.Tx, ids []string) (map[string]string, error) {
	out := map[string]string{}
	for _, id := range ids {
		found, err := s.env.DB.Accounts(tx).RegisteredNAS(ctx, id)
		switch {
		case err != nil:
			return nil, err
		case len(found) == 0:
			return nil, fault.Bad("routers", id, "there is no such NAS", "copy its id from the region's page")
		case out[found[0].Region] != "":
			return nil, fault.Bad("routers", id, "another NAS of this region is listed too", "name one for each region")
		}
		out[found[0].Region] = id
	}
	return out, nil
}

func (s *Simulation) validate() error {
	var faults fault.Collector
	topUp, err := money.Parse(s.TopUp)
	faults.Need(err == nil && topUp > 0 && topUp <= maxTopUp, "top_up", s.TopUp, "this is not an amount up to a million",
		"write an amount such as 20.00")
	faults.Need(s.LatePercent+s.NeverPercent <= 100, "late_percent", fmt.Sprint(s.LatePercent),
		fmt.Sprintf("with never_percent of %d, this is more than all accounts", s.NeverPercent), "lower one of them")
	return faults.Err()
}
