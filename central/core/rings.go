package core

import (
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/core/accounts"
	"meridian/replication/seal"
)

// Rings are the regions' key rings by region. It implements accounts.Sealer.
type Rings map[string]*seal.Ring

// of returns a region's ring. It returns an error with the remedy if the region exists, but this server's
// configuration does not name its keys.
func (r Rings) of(region string) (*seal.Ring, error) {
	ring := r[region]
	if ring == nil {
		return nil, fmt.Errorf("%w: %w", accounts.ErrKeyNeeded,
			fault.New(fault.Conflict, "region", region, "this server has no keys for the region",
				"add the region's key file to region_ring_files and restart the centre's servers"))
	}
	return ring, nil
}

// Seal seals with the region's newest key.
func (r Rings) Seal(region string, plain, additional []byte) ([]byte, error) {
	ring, err := r.of(region)
	if err != nil {
		return nil, err
	}
	return ring.Seal(nil, plain, additional), nil
}

// Reseal opens what is sealed with one region's key and seals it with another's.
func (r Rings) Reseal(from, to string, sealed, additional []byte) ([]byte, error) {
	ring, err := r.of(from)
	if err != nil {
		return nil, err
	}
	plain, err := ring.Open(nil, sealed, additional)
	if errors.Is(err, seal.ErrUnknownKey) {
		return nil, fmt.Errorf("%w: %w: %w", accounts.ErrKeyNeeded, err,
			fault.New(fault.Conflict, "region", from, "this server lacks a newer key of the region",
				"copy the current key file from one of the region's nodes to the path in region_ring_files, then restart this server"))
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", err, fault.New(fault.Conflict, "region", from,
			"a password or secret that is stored for the region cannot be decrypted: "+string(additional),
			"set that password or secret again"))
	}
	return r.Seal(to, plain, additional)
}

// Newest is the id of the region's newest key, which seals.
func (r Rings) Newest(region string) (uint32, error) {
	ring, err := r.of(region)
	if err != nil {
		return 0, err
	}
	return ring.Sealing(), nil
}

// Open opens what was sealed with one of the region's keys. It implements imports.Opener.
func (r Rings) Open(region string, sealed, additional []byte) ([]byte, error) {
	ring, err := r.of(region)
	if err != nil {
		return nil, err
	}
	plain, err := ring.Open(nil, sealed, additional)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", err, fault.New(fault.Conflict, "region", region,
			"this server's keys for the region cannot decrypt the stored password",
			"give the server the region's current key file"))
	}
	return plain, nil
}
