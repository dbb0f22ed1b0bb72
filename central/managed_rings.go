package central

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"strings"
	"sync"

	"meridian/central/core"
	"meridian/central/core/regions/enrolment"
	"meridian/replication/identity"
	"meridian/replication/seal"
)

// managedRings is an accounts.Sealer that also knows regions created while the
// server runs. It loads their key files from the key directory on first use.
type managedRings struct {
	dir   *enrolment.KeyDir
	fetch func(region string) error // writes the files that another server has created

	mu    sync.Mutex
	rings core.Rings // replaced, never changed
}

// with returns the rings, including those of the named regions if they have one.
func (m *managedRings) with(regions ...string) (core.Rings, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, region := range regions {
		if m.rings[region] != nil || !identity.ValidName(region) {
			continue
		}
		file := m.dir.File(region, enrolment.CredentialsSuffix)
		if missing(file) {
			if err := m.fetch(region); err != nil {
				return nil, err
			}
		}
		if missing(file) {
			continue
		}
		ring, err := seal.LoadRing(file)
		if err != nil {
			return nil, fmt.Errorf("keys of region %s: %w", region, err)
		}
		m.rings = maps.Clone(m.rings)
		m.rings[region] = ring
	}
	return m.rings, nil
}

func missing(file string) bool {
	_, err := os.Stat(file)
	return errors.Is(err, fs.ErrNotExist)
}

// all returns the rings of every region that has a key file.
func (m *managedRings) all() (core.Rings, error) {
	files, err := os.ReadDir(m.dir.Path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("enrolment.region_key_dir: %w", err)
	}
	var regions []string
	for _, f := range files {
		if region, ok := strings.CutSuffix(f.Name(), enrolment.CredentialsSuffix); ok {
			regions = append(regions, region)
		}
	}
	return m.with(regions...)
}

// Seal implements accounts.Sealer.
func (m *managedRings) Seal(region string, plain, additional []byte) ([]byte, error) {
	rings, err := m.with(region)
	if err != nil {
		return nil, err
	}
	return rings.Seal(region, plain, additional)
}

// Reseal implements accounts.Sealer.
func (m *managedRings) Reseal(from, to string, sealed, additional []byte) ([]byte, error) {
	rings, err := m.with(from, to)
	if err != nil {
		return nil, err
	}
	return rings.Reseal(from, to, sealed, additional)
}

// Newest implements accounts.Sealer.
func (m *managedRings) Newest(region string) (uint32, error) {
	rings, err := m.with(region)
	if err != nil {
		return 0, err
	}
	return rings.Newest(region)
}

// Open implements imports.Opener.
func (m *managedRings) Open(region string, sealed, additional []byte) ([]byte, error) {
	rings, err := m.with(region)
	if err != nil {
		return nil, err
	}
	return rings.Open(region, sealed, additional)
}
