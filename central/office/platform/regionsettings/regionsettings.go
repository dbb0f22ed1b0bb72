// Package regionsettings stores the settings that regions work by, and sends them through the feed. The features
// that own the settings validate them and give them routes. See internal/setting.
package regionsettings

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/feed"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/revocation"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/entitlement"
	"meridian/internal/setting/realm"
	"meridian/replication/identity"
)

// Ref names one setting. An empty Region means all regions.
type Ref = feedrow.SettingRef

// Item is a setting with its value.
type Item[T any] struct {
	Ref
	Value   T
	Changed time.Time // when it was last stored; only List sets it
}

type row struct {
	Kind    feedrow.SettingKind `json:"Kind"`
	Key     string              `json:"Key"`
	Region  string              `json:"Region"`
	Value   string              `json:"Value"`
	Version int64               `json:"Version"`
}

func (r row) ref() Ref { return Ref{Kind: r.Kind, Region: r.Region, Key: r.Key} }

func (r row) change(region string) (feed.Change, error) {
	return feed.NewChange(region, feedrow.KindOperator, r.ref().ID(), uint64(r.Version), r.ref().Row(r.Value))
}

const revokedSetting revocation.Kind = "region-setting"

// givesAccess reports whether a kind says which certificates or tokens are valid. Its changes outlive a restore.
func givesAccess(kind feedrow.SettingKind) bool {
	return slices.Contains([]feedrow.SettingKind{identity.RevocationKind, realm.KindClient, realm.KindClientCA,
		entitlement.KindToken, loginrule.KindHandover}, kind)
}

// Register sends the settings to regions that are created later, and recovers those that a restore has lost.
func Register(env *feature.Env) {
	revocation.On(env.Revocations, revokedSetting, func(ctx context.Context, tx store.Tx, _ string, lost row) error {
		return save(ctx, env, tx, lost.ref(), lost.Value, lost.Version)
	})
	env.Core.Access.Watch(func(ctx context.Context, tx store.Tx, _ []access.Principal, newRegion string) error {
		if newRegion == "" {
			return nil
		}
		return seed(ctx, env, tx, newRegion)
	})
	env.Core.Recovery.OnLostSetting(func(ctx context.Context, tx store.Tx, region string, ref Ref, value string, version uint64) (bool, error) {
		return recoverLost(ctx, env, tx, region, row{ref.Kind, ref.Key, ref.Region, value, int64(version)})
	})
}

// Put stores a setting and sends it. A region that does not exist is a fault.
func Put(ctx context.Context, env *feature.Env, tx store.Tx, ref Ref, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode setting %s: %w", ref.ID(), err)
	}
	return save(ctx, env, tx, ref, string(text), 0)
}

// Delete removes a setting, if it exists.
func Delete(ctx context.Context, env *feature.Env, tx store.Tx, ref Ref) error {
	if old, err := load(ctx, tx, ref); err != nil || old.Value == "" {
		return err
	}
	return save(ctx, env, tx, ref, "", 0)
}

// Get reads one setting. It returns nil if there is none.
func Get[T any](ctx context.Context, tx store.Tx, ref Ref) (*T, error) {
	r, err := load(ctx, tx, ref)
	if err != nil || r.Value == "" {
		return nil, err
	}
	value := new(T)
	return value, decode(r, value)
}

// List reads the settings of a kind, by key and region.
func List[T any](ctx context.Context, tx store.Tx, kind feedrow.SettingKind) ([]Item[T], error) {
	rows, err := db.Rows[row](ctx, tx, "region settings", `SELECT kind, key, region, value, version FROM region_settings
		WHERE kind = $1 AND value <> '' ORDER BY key, region`, string(kind))
	if err != nil {
		return nil, err
	}
	return itemsOf[T](rows)
}

func itemsOf[T any](rows []row) ([]Item[T], error) {
	items := make([]Item[T], len(rows))
	for i, r := range rows {
		items[i].Ref, items[i].Changed = r.ref(), time.UnixMilli(r.Version).UTC()
		if err := decode(r, &items[i].Value); err != nil {
			return nil, err
		}
	}
	return items, nil
}

// Everywhere reads the settings of a kind and a key that regions have, by region.
func Everywhere[T any](ctx context.Context, tx store.Tx, kind feedrow.SettingKind, key string) ([]Item[T], error) {
	rows, err := db.Rows[row](ctx, tx, "a setting of every region", `SELECT kind, key, region, value, version
		FROM region_settings WHERE kind = $1 AND key = $2 AND value <> '' ORDER BY region`, string(kind), key)
	if err != nil {
		return nil, err
	}
	return itemsOf[T](rows)
}

// Changed is the probe of changes to the settings of a kind. Each change raises a version.
func Changed(kind feedrow.SettingKind) feature.Probe {
	return feature.Probe{State: `SELECT sum(version) FROM region_settings WHERE kind = $1`, Args: func() []any { return []any{string(kind)} }}
}

func decode(r row, value any) error {
	if err := json.Unmarshal([]byte(r.Value), value); err != nil {
		return fmt.Errorf("decode setting %s: %w", r.ref().ID(), err)
	}
	return nil
}

// load returns a zero row for a setting that was never stored.
func load(ctx context.Context, tx store.Tx, ref Ref) (row, error) {
	read := func(keys []string) ([]row, error) {
		return db.Rows[row](ctx, tx, "region setting", `SELECT kind, key, region, value, version FROM region_settings
			WHERE kind = $1 AND key = ANY($2::TEXT[]) AND region = $3`, string(ref.Kind), keys, ref.Region)
	}
	found, err := readahead.Rows(ctx, tx, Ref{Kind: ref.Kind, Region: ref.Region}, readahead.Subscription,
		[]string{ref.Key}, read, func(r *row) string { return r.Key })
	return cmp.Or(found...), err
}

// upsert stores settings, and returns their versions.
func upsert(ctx context.Context, tx store.Tx, rows []row) (map[Ref]int64, error) {
	saved, err := db.Rows[row](ctx, tx, "save region settings", `INSERT INTO region_settings (kind, key, region, value, version)
		SELECT kind, key, region, value, version
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::INT8[]) AS t (kind, key, region, value, version)
		ON CONFLICT (kind, key, region)
		DO UPDATE SET value = excluded.value, version = greatest(excluded.version, region_settings.version + 1)
		RETURNING kind, key, region, version`,
		db.Column(rows, func(r row) string { return string(r.Kind) }), db.Column(rows, func(r row) string { return r.Key }),
		db.Column(rows, func(r row) string { return r.Region }), db.Column(rows, func(r row) string { return r.Value }),
		db.Column(rows, func(r row) int64 { return r.Version }))
	versions := make(map[Ref]int64, len(saved))
	for _, r := range saved {
		versions[r.ref()] = r.Version
	}
	return versions, err
}

// save gives the setting a version above its last one and above after. Versions follow the clock, so that a change made
// after a restore wins over those that the restore has lost.
func save(ctx context.Context, env *feature.Env, tx store.Tx, ref Ref, value string, after int64) error {
	if ref.Region != "" {
		_, err := readahead.Once(ctx, tx, "region "+ref.Region, func() (bool, error) {
			_, err := env.Core.Registry.GetTx(ctx, tx, "region", ref.Region)
			return true, err
		})
		if err != nil {
			return err
		}
	}
	r := row{Kind: ref.Kind, Key: ref.Key, Region: ref.Region, Value: value, Version: max(env.Now().UnixMilli(), after+1)}
	versions, err := readahead.ShareOwn(ctx, tx, "region settings", readahead.Subscription, ref.Key, r,
		func(all []row) (map[Ref]int64, error) { return upsert(ctx, tx, all) })
	if err != nil {
		return err
	}
	r.Version = versions[r.ref()]
	if givesAccess(r.Kind) {
		if err := env.Revocations.Record(ctx, tx, revokedSetting, ref.ID(), r); err != nil {
			return err
		}
	}
	change, err := r.change(ref.Region)
	switch {
	case err != nil:
		return err
	case ref.Region == "":
		return env.Core.Feed.BroadcastAll(ctx, tx, []feed.Change{change})
	}
	return env.Core.Feed.Append(ctx, tx, change)
}

func seed(ctx context.Context, env *feature.Env, tx store.Tx, region string) error {
	rows, err := db.Rows[row](ctx, tx, "settings of all regions", `SELECT kind, key, region, value, version FROM region_settings
		WHERE kind > '' AND region = '' AND value <> '' ORDER BY kind, key, region`)
	if err != nil {
		return err
	}
	changes := make([]feed.Change, len(rows))
	for i, r := range rows {
		if changes[i], err = r.change(region); err != nil {
			return err
		}
	}
	return env.Core.Feed.Append(ctx, tx, changes...)
}

// recoverLost handles a setting that a region holds and the restored centre never sent. The region's own setting is
// adopted if it is the newer one. One for all regions never is, since a region must not be able to set others up.
func recoverLost(ctx context.Context, env *feature.Env, tx store.Tx, region string, held row) (adopted bool, err error) {
	if held.Region != "" && held.Region != region {
		return false, nil
	}
	ours, err := load(ctx, tx, held.ref())
	if err != nil {
		return false, err
	}
	if adopted = held.Region == region && held.Version > ours.Version; adopted {
		ours.Value = held.Value
	}
	return adopted, save(ctx, env, tx, held.ref(), ours.Value, held.Version)
}
