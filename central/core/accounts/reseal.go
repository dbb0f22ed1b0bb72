package accounts

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
)

// ResealPage is how many subscriptions, or NAS, are sealed anew in one transaction at most.
const ResealPage = 500

// ErrKeyNeeded: this server lacks a key that has sealed something, or is to seal it.
var ErrKeyNeeded = errors.New("a region's key is missing")

// Resealed is a page of what is sealed anew.
type Resealed struct {
	Region string
	Key    uint32 // that seals
	Sealed int
	More   bool
	Needed []uint32 // keys that seal something after the last page: this one, and those of what moves
}

// ResealTx seals anew a page of what older keys than the newest have sealed, and feeds it to the region.
// What moves is left: it is sealed anew when it arrives.
func (s *Service) ResealTx(ctx context.Context, tx store.Tx, region string) (Resealed, error) {
	key, err := s.Sealer.Newest(region)
	if err != nil {
		return Resealed{}, err
	}
	subs, err := s.Stores(tx).SubscriptionsSealedBefore(ctx, region, key, ResealPage)
	if err != nil {
		return Resealed{}, fmt.Errorf("list the subscriptions of region %s that keys before %d sealed: %w", region, key, err)
	}
	out := Resealed{Region: region, Key: key, Sealed: len(subs), More: len(subs) == ResealPage}
	if out.More { // the NAS come with the last page
		return out, s.resealPasswords(ctx, tx, subs)
	}
	nas, err := s.Stores(tx).NASSealedBefore(ctx, region, key, ResealPage)
	if err != nil {
		return Resealed{}, fmt.Errorf("list the NAS of region %s that keys before %d sealed: %w", region, key, err)
	}
	for i := range nas {
		if nas[i].Secret, err = s.Sealer.Reseal(region, region, nas[i].Secret, []byte("nas/"+nas[i].ID)); err != nil {
			return Resealed{}, fmt.Errorf("seal the secret of NAS %s anew: %w", nas[i].ID, err)
		}
		if err := s.saveNAS(ctx, tx, &nas[i]); err != nil {
			return Resealed{}, err
		}
	}
	out.Sealed, out.More = out.Sealed+len(nas), len(nas) == ResealPage
	if err := s.resealPasswords(ctx, tx, subs); err != nil || out.More {
		return out, err
	}
	others, err := s.others.reseal(ctx, tx, region, key)
	if err != nil {
		return out, err
	}
	out.Sealed += others
	if out.Needed, err = s.sealingKeys(ctx, tx, region); err != nil {
		return out, fmt.Errorf("see which keys region %s needs: %w", region, err)
	}
	return out, nil
}

func (s *Service) resealPasswords(ctx context.Context, tx store.Tx, subs []Subscription) error {
	if len(subs) == 0 {
		return nil
	}
	var rows []feed.Change
	for i := range subs {
		sub := &subs[i]
		if err := sub.SealFor(sub.Home, s.Sealer.Reseal); err != nil {
			return err
		}
		if sub.ClosedAt != 0 { // its home has forgotten it
			continue
		}
		sub.Version++
		row, err := Row(*sub)
		if err != nil {
			return err
		}
		rows = append(rows, row)
	}
	if err := s.Stores(tx).SaveHomes(ctx, subs); err != nil {
		return fmt.Errorf("store %d passwords that were sealed anew: %w", len(subs), err)
	}
	return s.Feed.Append(ctx, tx, feed.As(feed.Bulk, rows)...)
}

// Reseal seals a credential of one region for another; ErrKeyNeeded: not by this server.
type Reseal func(from, to string, sealed, additional []byte) ([]byte, error)

// SealFor seals the credentials of a subscription, which are sealed for its home, for a region.
func (s *Subscription) SealFor(to string, reseal Reseal) (err error) {
	if s.Password, err = reseal(s.Home, to, s.Password, []byte(feedrow.PasswordAAD(s.ID))); err != nil {
		return fmt.Errorf("seal the password of subscription %s for region %s: %w", s.ID, to, err)
	}
	if len(s.NTHash) == 0 {
		return nil
	}
	if s.NTHash, err = reseal(s.Home, to, s.NTHash, []byte(feedrow.NTHashAAD(s.ID))); err != nil {
		return fmt.Errorf("seal the NT hash of subscription %s for region %s: %w", s.ID, to, err)
	}
	return nil
}

// Sealable tells why the credentials of subscriptions cannot be sealed for a region by this server.
func Sealable(subs []Subscription, region string, reseal Reseal) error {
	for _, sub := range subs {
		if err := sub.SealFor(region, reseal); err != nil {
			return err
		}
	}
	return nil
}

// CheckKeys refuses keys of a region that lack one which has sealed something: held are those
// that are there, file is where they were read.
func (s *Service) CheckKeys(ctx context.Context, region, file string, held []uint32) error {
	needed, err := store.Read(ctx, s.Runner, "accounts.sealing_keys", func(ctx context.Context, tx store.Tx) ([]uint32, error) {
		return s.sealingKeys(ctx, tx, region)
	})
	if err != nil {
		return fmt.Errorf("see which keys region %s needs: %w", region, err)
	}
	if lacks := slices.DeleteFunc(needed, func(id uint32) bool { return slices.Contains(held, id) }); len(lacks) > 0 {
		return fmt.Errorf("%w: %s lacks key %v, which encrypts passwords or NAS secrets of region %s: copy the file again from a node of the region or another centre server; remove a key only when meridian ctl region reseal --region %s no longer lists it",
			ErrKeyNeeded, file, lacks, region, region)
	}
	return nil
}
