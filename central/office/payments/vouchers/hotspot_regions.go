package vouchers

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/tz"
	"meridian/central/office/platform/regionactions"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/local"
)

// Conflicts of a hotspot card's use.
const (
	conflictCardUnknown = "hotspot_unknown" // a restore has lost its batch, so nothing is booked
	conflictCardBlocked = "hotspot_blocked" // it was blocked before the centre learned of its use
	conflictCardTwice   = "hotspot_twice"   // a lost region has started it again
)

// RegisterHotspots adds the sales of hotspot cards, and books their use and their expiry.
func RegisterHotspots(env *feature.Env, actions *regionactions.Service, commission Commission) {
	s := &service{Env: env, zone: tz.Of(env.Installation)}
	cardDesk{s, commission}.routes()
	actions.Book(local.HotspotStart, s.bookCard)
	actions.Book(local.HotspotTally, s.bookCard)
	loop.Start(env, loop.Loop{Name: "expire hotspot cards", Every: 10 * time.Second, Step: loop.Drain(s.expireCards), When: feature.Probe{
		Due: []string{`SELECT 1` + fromDueBatches}, Args: func() []any { return []any{env.Now()} }}})
	loop.Start(env, loop.Loop{Name: "take lost hotspot cards from the regions", RealTime: true, Every: 10 * time.Second, Step: s.sweepCards,
		When: regionsettings.Changed(local.HotspotTermsSetting)})
}

// issueCards stores a batch's cards, and sends their hashes to its region.
func (s *service) issueCards(ctx context.Context, tx store.Tx, b *Batch, cards []Card) error {
	l, issued := &b.Hotspot.limits, s.Now().UnixMicro()
	if _, err := db.Exec(ctx, tx, "store hotspot cards", `INSERT INTO hotspot_cards (batch, seq, method, dealer,
		commission, entity, category, rate, tax, earned, first_use, bytes)
		SELECT batch, seq, '', '', 0, '', '', 0, 0, '', 0, 0 FROM vouchers WHERE batch = $1`, b.Number); err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "issue a hotspot batch", `UPDATE hotspot_batches SET issued = $2, due_at = $3
		WHERE batch = $1`, b.Number, issued, s.ends(b)); err != nil {
		return err
	}
	terms := local.HotspotTerms{Issued: issued, Size: b.Size, Until: s.ends(b).Unix(), Seconds: l.seconds(), Bytes: l.bytes(),
		Devices: l.Devices, DownBps: int64(l.DownMbps), UpBps: int64(l.UpMbps)}
	if err := regionsettings.Put(ctx, s.Env, tx, batchRef(local.HotspotTermsSetting, b.Region, b.Number), terms); err != nil {
		return err
	}
	return regionsettings.Put(ctx, s.Env, tx, batchRef(local.HotspotCodesSetting, b.Region, b.Number),
		local.HotspotCodes{Issued: issued, Hashes: db.Column(cards, func(c Card) string { return local.HotspotHash(b.Region, c.Code) })})
}

// blockUnusedCards has a region refuse the cards of a batch that have not been used.
func (s *service) blockUnusedCards(ctx context.Context, tx store.Tx, b *Batch) error {
	ref := batchRef(local.HotspotTermsSetting, b.Region, b.Number)
	terms, err := regionsettings.Get[local.HotspotTerms](ctx, tx, ref)
	if err != nil || terms == nil {
		return err
	}
	terms.Blocked = true
	return regionsettings.Put(ctx, s.Env, tx, ref, terms)
}

// tellCards sends a region what the centre knows of some cards of a batch, if it has that as a hotspot batch.
func (s *service) tellCards(ctx context.Context, tx store.Tx, region string, batch int64, use local.HotspotUse, positions ...int64) error {
	terms, err := regionsettings.Get[local.HotspotTerms](ctx, tx, batchRef(local.HotspotTermsSetting, region, batch))
	if err != nil || terms == nil {
		return err
	}
	card := func(position int64) local.HotspotCard {
		return local.HotspotCard{Batch: batch, Position: position, Issued: terms.Issued}
	}
	for rest := slices.Sorted(slices.Values(positions)); len(rest) > 0; {
		ref := regionsettings.Ref{Kind: local.HotspotKnownSetting, Region: region, Key: card(rest[0]).KnownKey()}
		known, err := regionsettings.Get[local.HotspotKnown](ctx, tx, ref)
		if err != nil {
			return err
		}
		if known == nil {
			known = &local.HotspotKnown{}
		}
		for ; len(rest) > 0 && card(rest[0]).KnownKey() == ref.Key; rest = rest[1:] {
			known.Add(card(rest[0]), use)
		}
		if err := regionsettings.Put(ctx, s.Env, tx, ref, known); err != nil {
			return err
		}
	}
	return nil
}

// withdrawCards takes a batch away from its region.
func (s *service) withdrawCards(ctx context.Context, tx store.Tx, region string, batch, size int64) error {
	refs := []regionsettings.Ref{batchRef(local.HotspotCodesSetting, region, batch), batchRef(local.HotspotTermsSetting, region, batch)}
	for position := int64(1); position <= size; position += local.HotspotGroup {
		refs = append(refs, regionsettings.Ref{
			Kind: local.HotspotKnownSetting, Region: region,
			Key: local.HotspotCard{Batch: batch, Position: position}.KnownKey(),
		})
	}
	for _, ref := range refs {
		if err := regionsettings.Delete(ctx, s.Env, tx, ref); err != nil {
			return err
		}
	}
	return nil
}

// bookCard books a card's use. Any report starts the card, since a lost region may never have sent the first.
func (s *service) bookCard(ctx context.Context, tx store.Tx, a *regionactions.Action) (conflict string, _ error) {
	var report local.HotspotReport
	if readable := json.Unmarshal([]byte(a.Data), &report) == nil; !readable || report.First <= 0 || report.First > a.At.Unix() {
		return regionactions.Unreadable, nil
	}
	b, err := s.getBatch(ctx, tx, nil, byNumber{report.Batch})
	if fault.Is(err, fault.NotFound) || err == nil && (b.Hotspot == nil || b.Region != a.Region || b.card(report.Position) != report.HotspotCard) {
		return conflictCardUnknown, nil
	} else if err != nil {
		return "", err
	}
	cards, err := readCards(ctx, tx, b.Number, report.Position, report.Position)
	if err != nil || len(cards) == 0 {
		return conflictCardUnknown, err
	}
	c := &cards[0]
	switch {
	case c.FirstUse == 0 && (c.Blocked || b.BlockReason != ""):
		conflict = conflictCardBlocked
	case c.FirstUse != 0 && a.Kind == local.HotspotStart:
		conflict = conflictCardTwice
	}
	if c.FirstUse == 0 {
		if err := s.earnByUse(ctx, tx, &b, cards, time.Unix(report.First, 0)); err != nil {
			return "", err
		}
	}
	use := local.HotspotUse{First: c.FirstUse, Bytes: c.Bytes}.Merge(local.HotspotUse{First: report.First, Bytes: report.Bytes})
	c.FirstUse, c.Bytes = use.First, use.Bytes
	if err := saveCards(ctx, tx, b.Number, cards); err != nil {
		return "", err
	}
	return conflict, s.tellCards(ctx, tx, b.Region, b.Number, use, c.Seq)
}

const fromDueBatches = ` FROM hotspot_batches WHERE batch > 0 AND due_at IS NOT NULL AND due_at <= $1::TIMESTAMPTZ`

// expireCards makes revenue of a batch's unused cards when its last day has ended. It takes the batch from its region
// when a card that was started on that day has ended too.
func (s *service) expireCards(ctx context.Context) (more bool, _ error) {
	err := s.DB.Do(ctx, "vouchers.expire_cards", func(ctx context.Context, tx store.Tx) error {
		due, err := db.Values[int64](ctx, tx, "find due hotspot batches", `SELECT batch`+fromDueBatches+` ORDER BY batch LIMIT 1`, s.Now())
		if more = len(due) > 0; err != nil || !more {
			return err
		}
		b, err := s.getBatch(ctx, tx, nil, byNumber{due[0]})
		if err != nil {
			return err
		}
		if err := s.earnByExpiry(ctx, tx, &b); err != nil {
			return err
		}
		next := new(s.ends(&b).Add(time.Duration(b.Hotspot.limits.seconds())*time.Second + keepExpired))
		if !next.After(s.Now()) {
			if next, err = nil, s.withdrawCards(ctx, tx, b.Region, b.Number, b.Size); err != nil {
				return err
			}
		}
		_, err = db.Exec(ctx, tx, "expire a hotspot batch", `UPDATE hotspot_batches SET due_at = $2 WHERE batch = $1`, b.Number, next)
		return err
	})
	return more, err
}

// keepExpired is how long a region keeps a batch that has ended, so that a guest is told why the card is refused.
const keepExpired = 7 * 24 * time.Hour

// sweepCards takes away the batches that a restore of the centre has lost: nobody could sell or block their cards.
func (s *service) sweepCards(ctx context.Context) error {
	return s.DB.Do(ctx, "vouchers.sweep_cards", func(ctx context.Context, tx store.Tx) error {
		held, err := regionsettings.List[local.HotspotTerms](ctx, tx, local.HotspotTermsSetting)
		if err != nil || len(held) == 0 {
			return err
		}
		type key struct{ Batch, Issued int64 }
		live, err := db.Rows[key](ctx, tx, "list live hotspot batches", `SELECT batch, issued FROM hotspot_batches WHERE batch > 0 AND due_at IS NOT NULL`)
		for _, item := range held {
			number, _ := strconv.ParseInt(item.Key, 10, 64) // no batch has the number 0
			if err == nil && !slices.Contains(live, key{number, item.Value.Issued}) {
				err = s.withdrawCards(ctx, tx, item.Region, number, min(item.Value.Size, maxBatch))
			}
		}
		return err
	})
}

// maxBatch is the most vouchers that a batch has.
const maxBatch = 5000
