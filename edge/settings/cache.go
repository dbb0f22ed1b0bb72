// Package settings keeps the region's settings decoded, for code that reads them on every request.
package settings

import (
	"encoding/json"
	"sync"
	"sync/atomic"

	"meridian/internal/pure/feed"
)

// Source holds settings. *fsm.State is one.
type Source interface {
	// SettingsVersion changes whenever a setting of the kind does. It is 0 while there has been none.
	SettingsVersion(kind feed.SettingKind) uint64
	EachSetting(kind feed.SettingKind, fn func(key, value string))
}

// Cache holds the settings of one kind. Its readers take no lock and must not change what they get.
type Cache[T any] struct {
	kind   feed.SettingKind
	values atomic.Pointer[map[string]*T]

	mu      sync.Mutex
	version uint64
	texts   map[string]string
}

// NewCache returns an empty cache.
func NewCache[T any](kind feed.SettingKind) *Cache[T] {
	c := &Cache[T]{kind: kind}
	c.values.Store(&map[string]*T{})
	return c
}

// Refresh decodes the settings that have changed. A value that is not a T is left out; fields that T lacks are
// ignored. An unchanged setting keeps its pointer.
func (c *Cache[T]) Refresh(source Source) (changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	version := source.SettingsVersion(c.kind)
	if version == c.version {
		return false
	}
	old := c.All()
	values, texts := make(map[string]*T, len(old)), make(map[string]string, len(old))
	source.EachSetting(c.kind, func(key, text string) {
		value := old[key]
		if c.texts[key] != text {
			if value = new(T); json.Unmarshal([]byte(text), value) != nil {
				return
			}
		}
		values[key], texts[key] = value, text
	})
	c.version, c.texts = version, texts
	c.values.Store(&values)
	return true
}

// Get returns one setting, or nil.
func (c *Cache[T]) Get(key string) *T { return c.All()[key] }

// All returns the settings by key.
func (c *Cache[T]) All() map[string]*T { return *c.values.Load() }
