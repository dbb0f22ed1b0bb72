package books

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/bookregion"
	"meridian/internal/pure/journal"
)

// Limits of posting.
const (
	entryBatch   = 5000 // ledger entries in one transaction
	journalBatch = 1000 // journals of the centre in one transaction
	postEvery    = 5 * time.Second
	reportWait   = 3 * time.Second  // for the books to become current; then the report says that they are behind
	closeWait    = 10 * time.Second // the same before a close, which is then refused
)

// What is not booked yet.
const (
	fromUnbookedEpochs = ` FROM epochs AS e LEFT JOIN book_cursors AS c ON c.region = e.region AND c.epoch = e.epoch
		WHERE e.region > '' AND e.seq > coalesce(c.seq, 0)`
	fromUnbookedJournals = ` FROM journals WHERE booked IS NULL AND source NOT LIKE 'entry/%' AND source NOT LIKE 'archive/%'`
)

// posting is one side of a journal, or a sum of such sides.
type posting struct {
	Source, Kind, Account, Unit string
	AtUs                        int64
	Debit, Credit               sum
	Region                      string
	Day                         string // replaces the day of AtUs
	Summed                      bool   // it goes into the region's daily summary
}

// cursor is how far an epoch's entries are booked, and how many the centre has.
type cursor struct {
	Region            string
	Epoch, Done, Head int64
}

// catchUp books what the core has posted so far, and reports whether it got to the end in time.
func (s *service) catchUp(ctx context.Context, wait time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for {
		select {
		case s.posting <- struct{}{}:
		case <-ctx.Done():
			return false
		}
		more, err := s.postBatches(ctx)
		<-s.posting
		switch {
		case errors.Is(err, store.ErrConflict): // another server booked the batch
		case err != nil:
			if ctx.Err() == nil && !errors.Is(err, store.ErrUnavailable) { // the database has its own alarms
				s.Log.Error("journals cannot be booked", "error", err)
			}
			return false
		case !more:
			return true
		}
	}
}

func errBehind() error {
	return fault.New(fault.Conflict, "", "", "journals still wait to be booked", "try again in a few minutes")
}

// postBatches books one batch of each region and one of the centre. Each is read outside the writing transaction, so
// that it never makes ingestion or a payment start again.
func (s *service) postBatches(ctx context.Context) (more bool, err error) {
	cursors, err := store.Read(ctx, s.DB, "books.cursors", func(ctx context.Context, tx store.Tx) ([]cursor, error) {
		return db.Rows[cursor](ctx, tx, "find unbooked entries", `SELECT e.region, e.epoch, coalesce(c.seq, 0) AS done, e.seq AS head`+fromUnbookedEpochs)
	})
	if err != nil {
		return false, err
	}
	for _, c := range cursors {
		last := min(c.Head, c.Done+entryBatch)
		if err := s.postEntries(ctx, c, last); err != nil {
			return false, err
		}
		more = more || last < c.Head
	}
	n, err := s.postJournals(ctx)
	return more || n == journalBatch, err
}

// side is a posting with the time and kind of its journal.
type side struct {
	Source, Kind, Account, Unit string
	AtUs, Amount                int64
	Day                         string
}

func (p *posting) add(amount int64) {
	if amount >= 0 {
		p.Debit = p.Debit.plus(sumOf(amount))
	} else {
		p.Credit = p.Credit.minus(sumOf(amount))
	}
}

// readSides reads the journals that have these sources. It is no join, which a planner may begin with all postings.
func readSides(ctx context.Context, tx store.Tx, sources []string) ([]side, error) {
	heads, err := db.Rows[side](ctx, tx, "read journals", `SELECT source, at_us, kind FROM journals WHERE source = ANY($1::TEXT[])`, sources)
	if err != nil || len(heads) == 0 {
		return nil, err
	}
	bySource := make(map[string]*side, len(heads))
	for i := range heads {
		bySource[heads[i].Source] = &heads[i]
	}
	sides, err := db.Rows[side](ctx, tx, "read postings", `SELECT source, account, unit, amount FROM postings WHERE source = ANY($1::TEXT[])`,
		db.Column(heads, func(h side) string { return h.Source }))
	for i := range sides {
		head := bySource[sides[i].Source]
		sides[i].AtUs, sides[i].Kind = head.AtUs, head.Kind
	}
	return sides, err
}

// postEntries books the journals of an epoch's entries up to last. It sums them by quarter of an hour, because every
// time zone's days begin on one.
func (s *service) postEntries(ctx context.Context, c cursor, last int64) error {
	const quarter = int64(15 * time.Minute / time.Microsecond)
	prefix, sources := fmt.Sprintf("entry/%s/%d/", c.Region, c.Epoch), make([]string, 0, last-c.Done)
	for seq := c.Done + 1; seq <= last; seq++ {
		sources = append(sources, prefix+strconv.FormatInt(seq, 10))
	}
	var days map[int64]string
	sides, err := store.Read(ctx, s.DB, "books.entries", func(ctx context.Context, tx store.Tx) ([]side, error) {
		sides, err := readSides(ctx, tx, sources)
		if err != nil {
			return nil, err
		}
		if days, err = s.dater.Days(ctx, tx, c.Region, c.Epoch, c.Done, last, false); err != nil {
			return nil, err
		}
		derived, err := cockroach.DerivedJournals(ctx, tx, c.Region, c.Epoch, c.Done, last)
		for _, j := range derived {
			for _, p := range j.Postings {
				sides = append(sides,
					side{Source: j.Source, Kind: j.Kind, Account: p.Account, Unit: string(p.Unit), AtUs: j.At,
						Amount: p.Amount})
			}
		}
		return sides, err
	})
	if err != nil {
		return err
	}
	var postings []posting
	places := map[side]int{}
	for _, p := range sides {
		account, _, _ := strings.Cut(p.Account, ":")
		seq, _ := strconv.ParseInt(strings.TrimPrefix(p.Source, prefix), 10, 64) // the sources were made above
		key := side{Day: days[seq], Kind: p.Kind, Account: account, Unit: p.Unit, AtUs: p.AtUs - p.AtUs%quarter}
		if _, known := places[key]; !known {
			places[key] = len(postings)
			postings = append(postings, posting{Kind: key.Kind, Account: account, Unit: key.Unit, AtUs: key.AtUs,
				Day: key.Day, Region: c.Region, Summed: true})
		}
		postings[places[key]].add(p.Amount)
	}
	return s.book(ctx, postings, 1, func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Exec(ctx, tx, "move the books' cursor", `INSERT INTO book_cursors (region, epoch, seq) VALUES ($1, $2, $3)
			ON CONFLICT (region, epoch) DO UPDATE SET seq = excluded.seq WHERE book_cursors.seq = $4`, c.Region, c.Epoch, last, c.Done)
	})
}

// postJournals books journals that the centre made, and returns how many.
func (s *service) postJournals(ctx context.Context) (int, error) {
	var sources []string
	postings, err := store.Read(ctx, s.DB, "books.journals", func(ctx context.Context, tx store.Tx) (_ []posting, err error) {
		sources, err = db.Values[string](ctx, tx, "find unbooked journals", `SELECT source`+fromUnbookedJournals+` LIMIT $1`, journalBatch)
		if err != nil || len(sources) == 0 {
			return nil, err
		}
		sides, err := readSides(ctx, tx, sources)
		if err != nil {
			return nil, err
		}
		postings := db.Column(sides, func(p side) posting {
			out := posting{Source: p.Source, Kind: p.Kind, Account: p.Account, Unit: p.Unit, AtUs: p.AtUs}
			out.add(p.Amount)
			return out
		})
		if err := findChannels(ctx, tx, postings); err != nil {
			return nil, err
		}
		if err := s.dateLateEntries(ctx, tx, postings); err != nil {
			return nil, err
		}
		if err := findRegions(ctx, tx, postings); err != nil {
			return nil, err
		}
		moves, err := taxOfOtherRegions(ctx, tx, postings)
		return append(postings, moves...), err
	})
	if err != nil || len(sources) == 0 {
		return 0, err
	}
	return len(sources), s.book(ctx, postings, len(sources), func(ctx context.Context, tx store.Tx) (int64, error) {
		return corerows.MarkBooked(ctx, tx, sources)
	})
}

// dateLateEntries dates the charges that a lost region has sent after its epoch had ended.
func (s *service) dateLateEntries(ctx context.Context, tx store.Tx, postings []posting) error {
	for i := range postings {
		p := &postings[i]
		if i > 0 && postings[i-1].Source == p.Source {
			p.Day = postings[i-1].Day
			continue
		}
		var region string
		var epoch, seq int64
		if n, _ := fmt.Sscanf(strings.ReplaceAll(p.Source, "/", " "), "late %s %d %d", &region, &epoch, &seq); n < 3 {
			continue
		}
		days, err := s.dater.Days(ctx, tx, region, epoch, seq-1, seq, true)
		if err != nil {
			return err
		}
		p.Day = days[seq]
	}
	return nil
}

// findRegions gives all postings of a journal one region, so that each region's books balance: the one in the journal's
// source, or else that of the customer's account.
func findRegions(ctx context.Context, tx store.Tx, postings []posting) error {
	owners := map[string]string{} // by source
	for _, p := range postings {
		if _, owner, ok := strings.Cut(p.Account, ":"); ok && !strings.HasPrefix(p.Account, journal.Partner) {
			owners[p.Source] = max(owners[p.Source], owner)
		}
	}
	found, err := db.Rows[struct{ ID, Home string }](ctx, tx, "find the accounts' regions",
		`SELECT a.id, `+bookregion.Of(`a.id`)+` AS home FROM unnest($1::TEXT[]) AS a (id)`,
		slices.Collect(maps.Values(owners)))
	homes := make(map[string]string, len(found))
	for _, b := range found {
		homes[b.ID] = b.Home
	}
	for i := range postings {
		p := &postings[i]
		p.Region = homes[owners[p.Source]]
		switch parts := strings.Split(p.Source, "/"); {
		case len(parts) == 4 && (parts[0] == "share" || parts[0] == "bundle" || parts[0] == "late"):
			p.Region, p.Summed = parts[1], true
		case len(parts) > 4 && parts[0] == "share" && parts[1] == "correction":
			p.Region = parts[2]
		case len(parts) >= 3 && (parts[0] == "invoice-tax" || parts[0] == "hotspot"):
			p.Region = parts[1]
		}
	}
	return err
}

// book adds postings to the books in the transaction of claim, which must change n rows:
// otherwise another server was faster, and the error is store.ErrConflict.
func (s *service) book(ctx context.Context, postings []posting, n int, claim func(context.Context, store.Tx) (int64, error)) error {
	return s.DB.Do(ctx, "books.post", func(ctx context.Context, tx store.Tx) error {
		if err := lockForPosting(ctx, tx); err != nil {
			return err
		}
		changed, err := claim(ctx, tx)
		if err != nil {
			return err
		}
		if changed != int64(n) {
			return store.ErrConflict
		}
		closed, err := lastClosed(ctx, tx)
		if err != nil {
			return err
		}
		lines, totals := s.fold(postings, closed)
		if err := lines.add(ctx, tx, `INSERT INTO book_lines (day, source, account, currency, dated, region, kind, debit, credit)
			SELECT day, source, account, currency, dated, region, kind, debit::DECIMAL, credit::DECIMAL `+fromLines+`
			ON CONFLICT (day, source, account, currency) DO UPDATE SET debit = book_lines.debit + excluded.debit,
			credit = book_lines.credit + excluded.credit`); err != nil {
			return err
		}
		return totals.add(ctx, tx, `INSERT INTO book_totals (account, currency, region, kind, late, day, debit, credit)
			SELECT account, currency, region, kind, dated <> '', day, debit::DECIMAL, credit::DECIMAL `+fromLines+`
			ON CONFLICT (account, currency, region, kind, late,
			day) DO UPDATE SET debit = book_totals.debit + excluded.debit,
			credit = book_totals.credit + excluded.credit`)
	})
}

// lockForPosting makes a close wait for this transaction, or this transaction start again after the close. It does not
// change the row, so that it does not make the close start again.
func lockForPosting(ctx context.Context, tx store.Tx) error {
	locked, err := db.Values[int64](ctx, tx, "lock the books", `SELECT seq FROM book_cursors WHERE region = '' AND epoch = 0 FOR UPDATE`)
	if err != nil || len(locked) > 0 {
		return err
	}
	return lockForClosing(ctx, tx)
}

func lockForClosing(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "lock the books", `INSERT INTO book_cursors (region, epoch, seq) VALUES ('', 0, 0)
		ON CONFLICT (region, epoch) DO UPDATE SET seq = book_cursors.seq + 1`)
	return err
}

type lineKey struct{ day, source, account, currency, dated, region, kind string }

type turnover struct{ debit, credit sum }

func (t turnover) plus(debit, credit sum) turnover {
	return turnover{t.debit.plus(debit), t.credit.plus(credit)}
}

type lineSums map[lineKey]turnover

// fold sums postings into rows of book_lines and book_totals. It leaves out units other than money.
func (s *service) fold(postings []posting, closed string) (lines, totals lineSums) {
	lines, totals = lineSums{}, lineSums{}
	for _, p := range postings {
		if !journal.Unit(p.Unit).IsMoney() {
			continue
		}
		dated := cmp.Or(p.Day, time.UnixMicro(p.AtUs).In(s.zone).Format(time.DateOnly))
		if !isDay(dated) { // of a malformed entry in suspense
			dated = s.today()
		}
		line := lineKey{day: dated, source: p.Source, account: p.Account, currency: p.Unit, dated: dated, region: p.Region, kind: p.Kind}
		total := lineKey{day: dated, account: rolledUp(p.Account), currency: p.Unit, region: p.Region, kind: p.Kind}
		if strings.HasPrefix(p.Account, journal.Partner) {
			total.account = p.Account
		}
		if monthOf(dated) <= closed {
			line.day = addMonths(closed, 1) + "-01"
			total.day, total.dated = line.day, "late"
		}
		if p.Summed {
			line.source, line.account = "summary/"+p.Region+"/"+dated+"/"+p.Kind, total.account
		}
		lines[line], totals[total] = lines[line].plus(p.Debit, p.Credit), totals[total].plus(p.Debit, p.Credit)
	}
	return lines, totals
}

const fromLines = `FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TEXT[], $8::TEXT[], $9::TEXT[])
	AS t (day, source, account, currency, dated, region, kind, debit, credit)`

// add runs a statement that selects fromLines.
func (l lineSums) add(ctx context.Context, tx store.Tx, sql string) error {
	var columns [9][]string
	for k, t := range l {
		for i, value := range [...]string{k.day, k.source, k.account, k.currency, k.dated, k.region, k.kind, t.debit.micro(), t.credit.micro()} {
			columns[i] = append(columns[i], value)
		}
	}
	_, err := db.Exec(ctx, tx, "add to the books", sql, db.Column(columns[:], func(c []string) any { return c })...)
	return err
}
