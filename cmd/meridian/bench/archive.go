package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"meridian/central/base/store"
	"meridian/central/core"
	"meridian/central/core/feed"
	"meridian/central/core/ledger/archive"
	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/replication/link"
)

// The archive is measured on one day on which each account has one session, with a priced record every hour.
const (
	archiveAccounts = 2000
	archiveHours    = 24
)

// withArchive adds the archive's figure to a measurement. It has a database of its own, whose growth it measures.
func withArchive(first measurement) measurement {
	return func(ctx context.Context, cfg Config) ([]Result, error) {
		results, err := first(ctx, cfg)
		if err != nil {
			return nil, err
		}
		more, err := inPlant(archiveBench)(ctx, cfg)
		return append(results, more...), err
	}
}

// archiveBench settles and archives a day of usage, and divides what it leaves on disk by the number of records.
func archiveBench(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
	if err := p.Provision(ctx, archiveAccounts, func(int64) {}); err != nil {
		return nil, err
	}
	storeURL, err := plant.ReadStoreURL(p.State)
	if err != nil {
		return nil, err
	}
	dbCfg := cockroach.DefaultConfig()
	dbCfg.StatementTimeout, dbCfg.LockTimeout = 5*time.Minute, time.Minute
	db, err := cockroach.Open(ctx, storeURL, dbCfg)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	empty, measurable, err := db.CompactSize(ctx)
	if err != nil || !measurable {
		return nil, err
	}
	cfg.say("a day of usage of %d accounts is settled and archived", archiveAccounts)
	last, err := settleDay(ctx, db, cfg)
	if err != nil {
		return nil, err
	}
	live, _, err := db.CompactSize(ctx)
	if err != nil {
		return nil, err
	}
	inFiles, err := archiveAll(ctx, db, last)
	if err != nil {
		return nil, err
	}
	left, _, err := db.CompactSize(ctx)
	const records = archiveAccounts * archiveHours
	note := fmt.Sprintf("%d in files and %d in all tables and indexes, against %d before archiving; %d accounts, one session and %d records each, %s",
		inFiles/records, (left-empty)/records, (live-empty)/records, archiveAccounts, archiveHours, p.StoreKind())
	return []Result{newResult("centre/archived_bytes_per_record", "bytes", note, []float64{float64(inFiles+left-empty) / records})}, err
}

// settleDay ingests the day, and waits until it may be archived. It returns the number of the last entry.
func settleDay(ctx context.Context, db *cockroach.DB, cfg Config) (uint64, error) {
	in := &intake{sink: core.NewServices(db, core.Deps{Sealer: core.Rings{}, Now: time.Now, Feed: feed.DefaultConfig(), Log: cfg.Logger}).Regions}
	day := time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, -2)
	entries := dayOfUsage(day)
	var head journal.Hash
	for first := 0; first < len(entries); first += ingestBatch {
		prev := head
		b := link.Batch{Epoch: 1, FirstSeq: uint64(first + 1), PrevHash: prev[:]}
		for i := first; i < min(first+ingestBatch, len(entries)); i++ {
			e := &entries[i]
			e.Region, e.Epoch, e.Seq = plant.Region, 1, uint64(i+1)
			raw := e.Encode()
			b.Entries, head = append(b.Entries, raw), journal.Chain(head, raw)
		}
		b.HeadHash = new(head)[:]
		if err := in.take(ctx, b); err != nil {
			return 0, err
		}
	}
	for last := uint64(len(entries)); ; time.Sleep(100 * time.Millisecond) {
		epochs, err := store.Read(ctx, db, "bench.archive",
			func(ctx context.Context, tx store.Tx) ([]archive.Epoch, error) { return db.Archive(tx).Epochs(ctx) })
		if err != nil || len(epochs) > 0 && epochs[0].Ready == last {
			return last, err
		}
	}
}

// dayOfUsage returns a ledger whose addresses, session ids, volumes and times are random, as a compressor meets them.
func dayOfUsage(day time.Time) []journal.Entry {
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // test data
	entries := []journal.Entry{{Kind: journal.KindEpoch, At: day.UnixMicro(), Ref: fmt.Sprintf("%x", journal.Hash{})}}
	lines := make([]journal.Entry, archiveAccounts)
	for i, n := range random.Perm(archiveAccounts) {
		who, start := plant.Person(n+1), day.Unix()-3600+int64(i)*3600/archiveAccounts
		lines[i] = journal.Entry{Kind: journal.KindUsage, Account: who.Account(), Subscription: who.Subscription(),
			Session: journal.SessionKey{NAS: "nas-1", ID: fmt.Sprintf("%016x", random.Uint64()), Start: start},
			Usage: &journal.UsageRecord{To: start, Service: "internet", Offering: plant.OfferingPrepaid, OfferingVersion: 1,
				FramedIP: fmt.Sprintf("10.%d.%d.%d", random.IntN(256), random.IntN(256), random.IntN(256)), NASPort: fmt.Sprint(random.IntN(1 << 24)),
				CallingStation: fmt.Sprintf("%012X", random.Uint64()>>16)}}
	}
	for range archiveHours {
		for i := range lines {
			e, u := &lines[i], *lines[i].Usage
			if len(u.Slices) > 0 {
				u.Before = rating.State{Quantity: u.Before.Quantity + u.Slices[0].Quantity, Charged: u.Before.Charged + u.Slices[0].Amount}
			}
			u.Number, u.From, u.To, u.Seconds = u.Number+1, u.To, u.To+3600, 3600
			u.InOctets, u.OutOctets = 1000+random.Uint64N(20e6), 1000+random.Uint64N(200e6)
			u.CumulativeIn, u.CumulativeOut, u.CumulativeSeconds = u.CumulativeIn+u.InOctets, u.CumulativeOut+u.OutOctets, u.CumulativeSeconds+u.Seconds
			bytes := int64(u.InOctets + u.OutOctets)
			u.Slices = []rating.Slice{{Rule: plant.OfferingPrepaid + "@1/usage", Quantity: bytes, Amount: money.Amount(bytes / 1000)}}
			e.Usage, e.Cut, e.At = &u, u.Number, u.To*1e6+random.Int64N(1e6)
			charge := *e
			charge.Kind, charge.Usage, charge.Ref = journal.KindCharge, nil, u.Slices[0].Rule
			charge.Bucket, charge.Unit, charge.Amount = e.Account+"/cash", plant.Currency, bytes/1000
			entries = append(entries, *e, charge)
		}
	}
	return append(entries, journal.Entry{Kind: journal.KindWatermark, At: day.Add(25 * time.Hour).UnixMicro(), Quantity: day.Add(24 * time.Hour).Unix()})
}

// archiveAll archives a ledger, and returns the size of the files.
func archiveAll(ctx context.Context, db *cockroach.DB, last uint64) (size int64, err error) {
	dir, err := os.MkdirTemp("", "meridian-archive-")
	if err != nil {
		return 0, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a scratch directory
	s := archive.Service{Runner: db, Stores: db.Archive, Dir: dir, Zone: time.UTC, Now: time.Now}
	if err := s.Archive(ctx, time.Now(), func(ctx context.Context, step archive.Step) error {
		_, err := store.Run(ctx, db, "bench.archive", step)
		return err
	}); err != nil {
		return 0, err
	}
	files, err := store.Read(ctx, db, "bench.archive", func(ctx context.Context, tx store.Tx) ([]archive.File, error) {
		return db.Archive(tx).Files(ctx, archive.Filter{})
	})
	var moved int64
	for i := range files {
		size, moved = size+files[i].Size, moved+files[i].Moved
	}
	if want := int64(last) - 2; err == nil && moved != want { // the first and the last entry stay
		err = fmt.Errorf("%d of %d entries were archived", moved, want)
	}
	return size, err
}
