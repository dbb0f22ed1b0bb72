package peers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/core/regions/enrolment"
	"meridian/central/database/corerows"
	"meridian/internal/format/bounded"
)

const (
	keysPurpose = "region keys"
	keysTimeout = 10 * time.Second
)

// Keys keeps a copy of each region's key files in the database. It writes only files that this server lacks, so it
// never undoes a rotation.
type Keys struct {
	Dir     *enrolment.KeyDir
	DataKey *datakey.Key
	DB      store.Runner
	// Reads has connections of its own, because a key is fetched while a transaction of DB waits for it.
	Reads store.Runner
}

// Exchange stores this server's key files, and fetches those that it lacks.
func (k *Keys) Exchange(ctx context.Context) error {
	files, err := os.ReadDir(k.Dir.Path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, f := range files {
		region, ok := strings.CutSuffix(f.Name(), enrolment.GossipSuffix)
		if !ok {
			continue
		}
		if err := k.publish(ctx, k.Dir, region, true); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return k.fetch(ctx, "")
}

// Create gives a new region its keys. They reach the database before this server's directory, so two servers that
// create the region at once end up with the same ones.
func (k *Keys) Create(region string) error {
	ctx, cancel := context.WithTimeout(context.Background(), keysTimeout)
	defer cancel()
	source := k.Dir
	if _, err := os.Stat(k.Dir.File(region, enrolment.CredentialsSuffix)); err != nil {
		if err := os.MkdirAll(k.Dir.Path, 0o700); err != nil {
			return err
		}
		scratch, err := os.MkdirTemp(k.Dir.Path, "new-")
		if err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(scratch) }() // nothing reads what may be left
		source = &enrolment.KeyDir{Path: scratch}
	}
	if err := source.Create(region); err != nil {
		return err
	}
	if err := k.publish(ctx, source, region, false); err != nil {
		return err
	}
	return k.fetch(ctx, region)
}

// Fetch writes the key files of a region that another server has created. It does nothing for an unknown region.
func (k *Keys) Fetch(region string) error {
	ctx, cancel := context.WithTimeout(context.Background(), keysTimeout)
	defer cancel()
	return k.fetch(ctx, region)
}

func (k *Keys) publish(ctx context.Context, from *enrolment.KeyDir, region string, replace bool) error {
	keys, err := from.Read(region)
	if err != nil {
		return err
	}
	plain, err := json.Marshal(keys)
	if err != nil {
		return err
	}
	sealed, err := k.DataKey.Seal(keysPurpose, region, plain)
	if err != nil {
		return err
	}
	return k.DB.Do(ctx, "peers.keys", func(ctx context.Context, tx store.Tx) error {
		return corerows.SaveRegionKeys(ctx, tx, corerows.SealedKeys{Region: region, Sealed: sealed}, replace)
	})
}

func (k *Keys) fetch(ctx context.Context, region string) error {
	found, err := store.Read(ctx, k.Reads, "peers.keys", func(ctx context.Context, tx store.Tx) ([]corerows.SealedKeys, error) {
		return corerows.RegionKeys(ctx, tx, region)
	})
	if err != nil {
		return err
	}
	for _, stored := range found {
		if err := k.write(stored); err != nil {
			return fmt.Errorf("take the keys of region %s from the database: %w", stored.Region, err)
		}
	}
	return nil
}

func (k *Keys) write(stored corerows.SealedKeys) error {
	plain, err := k.DataKey.Open(keysPurpose, stored.Region, stored.Sealed)
	if err != nil {
		return err
	}
	var keys enrolment.RegionKeys
	if err := bounded.JSON(plain, &keys); err != nil {
		return err
	}
	return errors.Join(
		writeNew(k.Dir.File(stored.Region, enrolment.DataSuffix), keys.Data),
		writeNew(k.Dir.File(stored.Region, enrolment.GossipSuffix), keys.Gossip),
		writeNew(k.Dir.File(stored.Region, enrolment.CredentialsSuffix), keys.Credentials),
	)
}

// writeNew creates a file whole, unless it exists.
func writeNew(path string, data []byte) error {
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), "new-")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}
