package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	centralfeed "meridian/central/core/feed"
	"meridian/central/core/regions/repairs"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/verify"
)

// settings stands in for central/office/platform/regionsettings, which needs SQL. It reads a setting back from the feed.
type settings struct{ o *office }

func bindingOf(subscription string) feed.SettingRef {
	return feed.SettingRef{Kind: loginrule.KindBinding, Key: subscription}
}

func (s settings) load(ctx context.Context, tx store.Tx, ref feed.SettingRef) (value string, version uint64, _ error) {
	region := ref.Region
	if region == "" {
		region = s.o.w.regions[0].name
	}
	bodies, err := s.o.services.Recovery.Stores(tx).Versions(ctx, region, feed.KindOperator, ref.ID())
	if err != nil || len(bodies) == 0 {
		return "", 0, err
	}
	version = slices.Max(slices.Collect(maps.Keys(bodies)))
	var row feed.Operator
	err = json.Unmarshal(bodies[version], &row)
	return row.Role, version, err
}

func (s settings) save(ctx context.Context, tx store.Tx, ref feed.SettingRef, value string, after uint64) error {
	_, version, err := s.load(ctx, tx, ref)
	version = max(uint64(s.o.w.clock().UnixMilli()), version+1, after+1) //nolint:gosec // after 1970
	for _, r := range s.o.w.regions {
		if err == nil && (ref.Region == "" || ref.Region == r.name) {
			var change centralfeed.Change
			if change, err = centralfeed.NewChange(r.name, feed.KindOperator, ref.ID(), version, ref.Row(value)); err == nil {
				err = s.o.services.Accounts.Feed.Append(ctx, tx, change)
			}
		}
	}
	return err
}

// Get implements repairs.Settings.
func (s settings) Get(ctx context.Context, tx store.Tx, ref feed.SettingRef, value any) error {
	text, _, err := s.load(ctx, tx, ref)
	if err != nil || text == "" {
		return err
	}
	return json.Unmarshal([]byte(text), value)
}

// Put implements repairs.Settings.
func (s settings) Put(ctx context.Context, tx store.Tx, ref feed.SettingRef, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return s.save(ctx, tx, ref, string(text), 0)
}

func (s settings) set(ref feed.SettingRef, value any) error {
	return s.o.store.Do(context.Background(), "sim", func(ctx context.Context, tx store.Tx) error { return s.Put(ctx, tx, ref, value) })
}

// recover implements recovery.SettingFunc.
func (s settings) recover(ctx context.Context, tx store.Tx, region string, ref feed.SettingRef, held string, version uint64) (bool, error) {
	value, ours, err := s.load(ctx, tx, ref)
	if err != nil {
		return false, err
	}
	adopted := ref.Region == region && version > ours
	if adopted {
		value = held
	}
	return adopted, s.save(ctx, tx, ref, value, version)
}

// repairEntry is a repair with its action's id.
type repairEntry struct {
	repairs.Entry
	id string
}

// repairEntries lists the repairs of a region that the centre has: the accepted ones, and then the late ones.
func (o *office) repairEntries(region string) (list []repairEntry) {
	add := func(raw []byte, late bool) error {
		e, err := journal.DecodeEntry(raw)
		if err != nil || e.Kind != journal.KindAction {
			return err
		}
		a, err := local.Of(&e)
		if slices.Contains(repairs.Kinds(), a.Kind) {
			list = append(list, repairEntry{repairs.Entry{Region: region, Epoch: e.Epoch, Seq: e.Seq, Late: late,
				Kind: a.Kind, Subscription: a.Subscription, Target: a.Target, Data: a.Data}, a.ID})
		}
		return err
	}
	ctx, reader := context.Background(), o.store.Reader()
	err := reader.Entries(ctx, region, func(_, _ uint64, raw []byte, _ journal.Hash) error { return add(raw, false) })
	if err == nil {
		err = reader.Late(ctx, region, func(e verify.LateEntry) error { return add(e.Raw, true) })
	}
	if err != nil {
		o.w.audit.fail("read the repairs of %s: %v", region, err)
	}
	return list
}

// bookRepairs is the office's loop, which lags now and then.
func (o *office) bookRepairs() {
	centre := repairs.Centre{Accounts: o.services.Accounts, Settings: settings{o}}
	for _, r := range o.w.regions {
		if o.w.chance(700) {
			continue
		}
		for _, e := range o.repairEntries(r.name) {
			place := fmt.Sprint(e.Region, "/", e.Epoch, "/", e.Seq)
			if _, done := o.repairs.booked[place]; done {
				continue
			}
			conflict, err := store.Run(context.Background(), o.store, "sim", func(ctx context.Context, tx store.Tx) (string, error) {
				return centre.Book(ctx, tx, &e.Entry)
			})
			if err != nil || conflict == repairs.Failed {
				o.w.audit.fail("book repair %s: %q, %v", place, conflict, err)
			}
			if o.repairs.booked[place] = conflict; o.w.chance(200) {
				break
			}
		}
	}
}

func (o *office) loginAtCentre(id string) (sub accounts.Subscription, binding loginrule.Binding, err error) {
	err = o.store.View(context.Background(), "sim", func(ctx context.Context, tx store.Tx) error {
		if sub, err = o.services.Accounts.Subscription(ctx, tx, "subscription", id); err != nil {
			return err
		}
		return settings{o}.Get(ctx, tx, bindingOf(id), &binding)
	})
	return sub, binding, err
}
