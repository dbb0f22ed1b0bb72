package projection

import (
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
)

const (
	// batchSize is how many entries are read at a time.
	batchSize = 2000
	// mostRows ends a batch within a read. Its last entry can add 500 samples.
	mostRows = 4000
	// maxReads is how many reads one transaction projects while they change fewer than batchSize rows. Writing a row
	// costs far more than reading an entry, and a backlog often has many entries for the same rows.
	maxReads = 10
	// pollEvery is how often a server that has caught up looks for new entries.
	pollEvery = 500 * time.Millisecond
)

// errOvertaken means that another server has projected the batch, or that a rebuild has begun.
var errOvertaken = errors.New("the batch is no longer next")

// cursor is how far one epoch of a region is projected.
type cursor struct {
	Region      string
	Epoch       int64
	Seq, Head   int64 // the last projected entry, and the last settled one
	Watermark   int64 // the newest projected one, Unix seconds
	DailyLag    int64 // of that watermark
	ClosedUntil int64 // the newest settled watermark
}

// generation numbers the rebuilds, from 1.
type generation struct {
	Generation int64
	Clearing   bool
}

// Position is where all projections stand.
type Position struct {
	generation
	cursors []cursor // by region and epoch
	extras  bool     // corrections or settled late entries wait
}

func readGeneration(ctx context.Context, tx store.Tx) (generation, error) {
	g, err := db.Row[generation](ctx, tx, "the projections' generation", `SELECT generation, clearing FROM projection_state WHERE id = 1`)
	if errors.Is(err, store.ErrNotFound) {
		return generation{Generation: 1}, nil
	}
	return g, err
}

// ReadPosition reads how far the projections are.
func ReadPosition(ctx context.Context, tx store.Tx) (p Position, err error) {
	if p.generation, err = readGeneration(ctx, tx); err != nil {
		return p, err
	}
	// Verify also reads databases of earlier releases, which lack the column daily_lag.
	p.cursors, err = db.Rows[cursor](ctx, tx, "the projections' cursors", `SELECT e.region, e.epoch, coalesce(c.seq, 0) AS seq, e.seq AS head,
			coalesce(c.watermark, 0) AS watermark, coalesce((to_jsonb(c) ->> 'daily_lag')::INT8, 0) AS daily_lag, e.closed_until
		FROM epochs AS e LEFT JOIN projection_cursors AS c ON c.region = e.region AND c.epoch = e.epoch WHERE e.region > '' ORDER BY e.region, e.epoch`)
	if err != nil {
		return p, err
	}
	p.extras, err = db.Value[bool](ctx, tx, "unprojected corrections", `SELECT EXISTS (SELECT 1 FROM corrections WHERE projected < $1)
		OR EXISTS (SELECT 1 FROM late_entries WHERE projected < $1 AND `+corerows.LateReady+`)`, p.Generation)
	return p, err
}

// behind is the probe of what follow would find.
func behind() feature.Probe {
	const generation = `coalesce((SELECT generation FROM projection_state WHERE id = 1), 1)`
	return feature.Probe{Due: []string{
		`SELECT 1 FROM epochs AS e LEFT JOIN projection_cursors AS c ON c.region = e.region AND c.epoch = e.epoch
			WHERE e.region > '' AND e.seq > coalesce(c.seq, 0)`,
		`SELECT 1 FROM projection_state WHERE id = 1 AND clearing`,
		`SELECT 1 FROM corrections WHERE projected < ` + generation,
		`SELECT 1 FROM late_entries WHERE ` + corerows.LateReady + ` AND projected < ` + generation,
	}, State: `SELECT sum(seq) FROM projection_cursors WHERE region > ''`} // another server may have moved them
}

func (p *Projector) position(ctx context.Context) (Position, error) {
	return store.Read(ctx, p.env.DB, "projection.position", ReadPosition)
}

// next returns the oldest unfinished epoch of each region.
func (p *Position) next() (out []cursor) {
	for _, c := range p.cursors {
		if c.Seq < c.Head && (len(out) == 0 || out[len(out)-1].Region != c.Region) {
			out = append(out, c)
		}
	}
	return out
}

// national is the key of the work that belongs to no region: clearing for a rebuild, corrections and late entries.
const national = ""

// follow projects the regions of this server side by side, until all have caught up.
func (p *Projector) follow(ctx context.Context) error {
	err := loop.Crew{Size: p.env.Workers, Due: p.regionsBehind, Batch: p.projectNext}.Step(ctx)
	p.noteStep(err)
	return err
}

func (p *Projector) regionsBehind(ctx context.Context) (keys []string, _ error) {
	pos, err := p.position(ctx)
	if err != nil {
		return nil, err
	}
	p.seen.Store(&pos)
	if (pos.Clearing || pos.extras) && p.env.Roster.First() {
		keys = append(keys, national)
	}
	for _, c := range pos.next() {
		if !pos.Clearing && p.env.Roster.Owns(c.Region) {
			keys = append(keys, c.Region)
		}
	}
	return keys, nil
}

// projectNext projects one batch of a region, and reports whether more is waiting.
func (p *Projector) projectNext(ctx context.Context, region string) (more bool, err error) {
	pos := p.seen.Load()
	cursors := pos.next()
	switch i := slices.IndexFunc(cursors, func(c cursor) bool { return c.Region == region }); {
	case region == national && pos.Clearing:
		more, err = true, p.env.DB.Do(ctx, "projection.clear", clearBatch)
	case region == national:
		more, err = true, p.commit(ctx, pos.generation, false, func(ctx context.Context, tx store.Tx) error {
			return p.projectExtras(ctx, tx, pos.Generation)
		})
	case i >= 0 && !pos.Clearing:
		var upTo int64
		upTo, err = p.projectEntries(ctx, pos.generation, cursors[i])
		more = upTo < cursors[i].Head
	}
	if errors.Is(err, errOvertaken) { // the loser of a race between servers leaves the backlog to the winner
		return false, nil
	}
	if err != nil {
		p.noteStep(err) // the other regions may go on for hours
	}
	return more, err
}

// routine reports whether snapshot isolation suffices to write a batch: it only adds to rows, and rewrites the statuses
// that it reads. The observers of the other kinds of entries read more.
func (b *batch) routine() bool {
	for _, amount := range b.charges {
		if amount < 0 {
			return false
		}
	}
	return len(b.movements)+len(b.actions)+len(b.samples)+len(b.natEvents)+len(b.natSpans) == 0
}

// commit runs a writing transaction, unless a rebuild has begun since g was read.
func (p *Projector) commit(ctx context.Context, g generation, routine bool, fn func(context.Context, store.Tx) error) error {
	write := func(ctx context.Context, tx store.Tx) error {
		now, err := readGeneration(ctx, tx)
		if err != nil {
			return err
		}
		if now != g {
			return errOvertaken
		}
		return fn(ctx, tx)
	}
	return p.turns.Do(ctx, routine, func(ctx context.Context) error { return p.env.DB.Do(ctx, "projection.write", write) })
}

// projectEntries projects the batch after a cursor. Entries never change, so they are read outside
// the writing transaction, which then cannot conflict with settlement. Moving the cursor from the
// value that was read makes the batch count once. It returns the batch's last entry.
func (p *Projector) projectEntries(ctx context.Context, g generation, c cursor) (upTo int64, _ error) {
	b, err := store.Read(ctx, p.env.DB, "projection.read", func(ctx context.Context, tx store.Tx) (*batch, error) {
		b := newBatch()
		upTo = c.Seq
		for n := 0; n < maxReads && upTo < c.Head && b.rows() < batchSize; n++ {
			rows, last, err := readBatch(ctx, tx, c.Region, c.Epoch, upTo, c.Head)
			if err != nil {
				return nil, err
			}
			left, err := p.tariffs.foldUpTo(ctx, tx, b, rows, mostRows)
			if err != nil {
				return nil, err
			}
			if len(left) > 0 {
				upTo = left[0].Seq - 1
				break
			}
			upTo = last
		}
		if err := p.findExhausted(ctx, tx, b); err != nil {
			return nil, err
		}
		if err := p.findUsedUp(ctx, tx, b, c); err != nil {
			return nil, err
		}
		return b, b.dropExpired(ctx, tx)
	})
	if err != nil {
		return 0, err
	}
	if b.watermark > c.Watermark {
		c.Watermark, c.DailyLag = b.watermark, b.dailyLag
	}
	// A rebuild deletes the cursors. A snapshot notices that only by a row that it has seen and that it then locks.
	routine := c.Seq > 0 && b.routine()
	return upTo, p.commit(ctx, g, routine, func(ctx context.Context, tx store.Tx) error {
		move := `UPDATE projection_cursors SET seq = $3, watermark = $4, daily_lag = $5 WHERE region = $1 AND epoch = $2 AND seq = $6`
		if c.Seq == 0 {
			move = `INSERT INTO projection_cursors AS c (region, epoch, seq, watermark, daily_lag) VALUES ($1, $2, $3, $4, $5)
				ON CONFLICT (region, epoch) DO UPDATE SET seq = $3, watermark = $4, daily_lag = $5 WHERE c.seq = $6`
		}
		moved, err := db.Exec(ctx, tx, "move a projection's cursor", move, c.Region, c.Epoch, upTo, c.Watermark,
			c.DailyLag, c.Seq)
		if err != nil {
			return err
		}
		if moved == 0 {
			return errOvertaken
		}
		if err := p.write(ctx, tx, b); err != nil {
			return err
		}
		if err := p.checkUsedUp(ctx, tx, b.lastUses); err != nil {
			return err
		}
		if err := p.checkExhausted(ctx, tx, b.exhausted); err != nil {
			return err
		}
		return p.applyContracts(ctx, tx, b.contracts)
	})
}

// projectExtras projects a batch of corrections and of settled late entries. They commit in no order
// that a cursor could follow, so each row is marked with the generation that has taken it in.
func (p *Projector) projectExtras(ctx context.Context, tx store.Tx, generation int64) error {
	const limit = 500
	corrections, err := db.Rows[correctionRow](ctx, tx, "unprojected corrections",
		selectCorrections+`WHERE projected < $1 ORDER BY projected, account LIMIT $2`, generation, limit)
	if err != nil {
		return err
	}
	late, err := db.Rows[ledgerRow](ctx, tx, "unprojected late entries", selectLate+`WHERE projected < $1 AND `+
		corerows.LateReady+` ORDER BY projected, region, epoch, seq LIMIT $2`, generation, limit)
	if err != nil {
		return err
	}
	b := newBatch()
	if err := p.tariffs.foldCorrections(ctx, tx, b, corrections); err != nil {
		return err
	}
	if err := p.tariffs.foldEntries(ctx, tx, b, late); err != nil {
		return err
	}
	var keys corerows.CorrectionKeys
	for _, r := range corrections {
		keys.Accounts, keys.Regions = append(keys.Accounts, r.Account), append(keys.Regions, r.Region)
		keys.Epochs, keys.Seqs, keys.Versions = append(keys.Epochs, r.Epoch), append(keys.Seqs, r.Seq), append(keys.Versions, r.Version)
	}
	if err := corerows.MarkCorrections(ctx, tx, generation, keys); err != nil {
		return err
	}
	if err := corerows.MarkLateEntries(ctx, tx, generation, db.Column(late, func(r ledgerRow) string { return r.Region }),
		db.Column(late, func(r ledgerRow) int64 { return r.Epoch }), db.Column(late, func(r ledgerRow) int64 { return r.Seq })); err != nil {
		return err
	}
	return p.write(ctx, tx, b)
}
