package enrolment

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"meridian/replication/gossip"
	"meridian/replication/seal"
)

// The endings of a region's three key files.
const (
	CredentialsSuffix = ".ring"
	DataSuffix        = ".data.ring"
	GossipSuffix      = ".gossip"
)

// RegionKeys are the contents of a region's key files.
type RegionKeys struct {
	Credentials []byte `json:"credentials"`
	Data        []byte `json:"data"`
	Gossip      []byte `json:"gossip"`
}

// KeyDir is the directory in which the centre keeps the key files of the regions
// that it creates.
type KeyDir struct {
	Path string

	creating sync.Mutex
}

// File returns the path of one of a region's key files.
func (d *KeyDir) File(region, suffix string) string { return filepath.Join(d.Path, region+suffix) }

// Create generates a new region's keys. Existing files are kept, so a repeated
// transaction changes nothing.
func (d *KeyDir) Create(region string) error {
	d.creating.Lock()
	defer d.creating.Unlock()
	if err := os.MkdirAll(d.Path, 0o700); err != nil {
		return fmt.Errorf("create the keys of region %s: %w", region, err)
	}
	for _, suffix := range [...]string{DataSuffix, GossipSuffix, CredentialsSuffix} {
		file := d.File(region, suffix)
		_, err := os.Stat(file)
		switch {
		case !errors.Is(err, fs.ErrNotExist):
		case suffix == GossipSuffix:
			_, err = gossip.GenerateKey(file)
		default:
			_, err = seal.Generate(file)
		}
		if err != nil {
			return fmt.Errorf("create the keys of region %s: %w", region, err)
		}
	}
	return nil
}

// Read returns a region's keys. The error wraps fs.ErrNotExist if a file is missing.
func (d *KeyDir) Read(region string) (RegionKeys, error) {
	credentials, err1 := os.ReadFile(d.File(region, CredentialsSuffix))
	data, err2 := os.ReadFile(d.File(region, DataSuffix))
	gossipKey, err3 := os.ReadFile(d.File(region, GossipSuffix))
	return RegionKeys{Credentials: credentials, Data: data, Gossip: gossipKey}, errors.Join(err1, err2, err3)
}
