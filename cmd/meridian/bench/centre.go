package bench

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"time"

	"meridian/central/core"
	"meridian/central/core/feed"
	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/local/plant"
	"meridian/cmd/meridian/serve/gcgoal"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/replication/link"
)

const (
	ingestAccounts = 500
	ingestBatch    = 1000 // entries, what the link sends at most
	ingestPrepared = 20   // batches made ahead, outside the measured time
)

// centreBench measures an intake.
func centreBench(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
	in, err := openIntake(ctx, p, cfg)
	if err != nil {
		return nil, err
	}
	defer in.close()
	in.plain = &plainCopy{}
	if in.plain.write, err = in.db.PlainCopy(ctx); err != nil {
		return nil, err
	}
	var rates, cpu, ratios []float64
	for range cfg.Runs {
		perS, cpuUS, err := in.run(ctx, cfg.duration())
		if err != nil {
			return nil, err
		}
		rates, cpu, ratios = append(rates, perS), append(cpu, cpuUS), append(ratios, perS/in.plain.rate())
	}
	note := fmt.Sprintf("one region, batches of %d, %s, %s", ingestBatch, p.StoreKind(), machine())
	return []Result{
		newResult("centre/ingest_per_s", "entries/s", note, rates),
		newResult("centre/ingest_cpu_us", "us", "an entry, the centre's services and all processes of the store; "+note, cpu),
		newResult("centre/ingest_vs_copy", "ratio", "to a plain COPY of the same entries into a table with the same indexes; "+note, ratios),
	}, nil
}

// intake takes a region's ledger in, as the link's sink does, with no link before it: usage
// records and their charges by turns, settled and posted.
type intake struct {
	plant  *plant.Plant
	db     *cockroach.DB
	sink   link.Sink
	ledger ledger
	plain  *plainCopy // may be nil; it repeats every batch outside the measured time
}

// openIntake gives a plant its accounts, and warms its store up by one run.
func openIntake(ctx context.Context, p *plant.Plant, cfg Config) (*intake, error) {
	if err := p.Provision(ctx, ingestAccounts, func(int64) {}); err != nil {
		return nil, err
	}
	storeURL, err := plant.ReadStoreURL(p.State)
	if err != nil {
		return nil, err
	}
	db, err := cockroach.Open(ctx, storeURL, cockroach.DefaultConfig())
	if err != nil {
		return nil, err
	}
	gcgoal.Keep(ctx) // as in a centre's process
	var ids int
	newID := func() string { ids++; return "bench-" + strconv.Itoa(ids) }
	in := &intake{plant: p, db: db}
	in.sink = core.NewServices(db, core.Deps{Sealer: core.Rings{}, Now: time.Now, NewID: newID, Feed: feed.DefaultConfig(), Log: cfg.Logger}).Regions
	if err = in.take(ctx, in.ledger.epoch()); err == nil {
		_, _, err = in.run(ctx, cfg.duration())
	}
	if err != nil {
		in.close()
		return nil, err
	}
	return in, nil
}

func (in *intake) close() { in.db.Close() }

// run takes batches in for d at least. It returns the entries a second, and the microseconds of CPU of one.
func (in *intake) run(ctx context.Context, d time.Duration) (perS, cpuUS float64, err error) {
	var spent, used time.Duration
	entries := 0
	for spent < d {
		batches := in.ledger.batches(ingestPrepared)
		before, err := ingestCPU(in.plant)
		if err != nil {
			return 0, 0, err
		}
		began := time.Now()
		for _, b := range batches {
			if err := in.take(ctx, b); err != nil {
				return 0, 0, err
			}
			entries += len(b.Entries)
		}
		spent += time.Since(began)
		after, err := ingestCPU(in.plant)
		if err != nil {
			return 0, 0, err
		}
		used += after - before
		if in.plain != nil {
			if err := in.plain.copy(ctx, batches); err != nil {
				return 0, 0, err
			}
		}
	}
	return float64(entries) / spent.Seconds(), float64(used.Microseconds()) / float64(entries), nil
}

func (in *intake) take(ctx context.Context, b link.Batch) error {
	_, refused, err := in.sink.Ingest(ctx, plant.Region, b)
	if err == nil && refused != nil {
		err = fmt.Errorf("batch from entry %d was refused: %+v", b.FirstSeq, *refused)
	}
	return err
}

// ingestCPU is what the services, which run in this process, and the store have
// used so far.
func ingestCPU(p *plant.Plant) (time.Duration, error) {
	var self syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &self); err != nil {
		return 0, fmt.Errorf("CPU of this process: %w", err)
	}
	store, err := familyCPU(p.StorePID())
	return time.Duration(self.Utime.Nano()+self.Stime.Nano()) + store, err
}

// ledger makes a region's entries, chained.
type ledger struct {
	seq  uint64
	cuts [ingestAccounts + 1]uint32
	head journal.Hash
}

// epoch is the ledger's first batch: it begins the epoch.
func (l *ledger) epoch() link.Batch {
	prev := l.head
	first := l.add(journal.Entry{Kind: journal.KindEpoch, Ref: strings.Repeat("0", 2*len(prev))})
	head := l.head
	return link.Batch{Epoch: 1, FirstSeq: 1, PrevHash: prev[:], Entries: [][]byte{first}, HeadHash: head[:]}
}

func (l *ledger) add(e journal.Entry) []byte {
	l.seq++
	e.Region, e.Epoch, e.Seq, e.At = plant.Region, 1, l.seq, time.Now().UnixMicro()
	raw := e.Encode()
	l.head = journal.Chain(l.head, raw)
	return raw
}

func (l *ledger) batches(n int) []link.Batch {
	out := make([]link.Batch, n)
	for i := range out {
		prev, first := l.head, l.seq+1
		entries := make([][]byte, 0, ingestBatch)
		for len(entries) < ingestBatch {
			who := plant.Person(int(l.seq/2)%ingestAccounts + 1)
			l.cuts[who]++
			base := journal.Entry{
				Account: who.Account(), Subscription: who.Subscription(), Cut: l.cuts[who],
				Session: journal.SessionKey{NAS: "nas-1", ID: "bench-" + who.Login(), Start: 1_700_000_000},
			}
			usage, charge := base, base
			usage.Kind = journal.KindUsage
			usage.Usage = &journal.UsageRecord{Number: l.cuts[who], InOctets: 1000, OutOctets: 4000, Seconds: 5, Service: "internet", Offering: who.Offering(), OfferingVersion: 1,
				Slices: []rating.Slice{{Rule: "usage", Quantity: 5000, Amount: 10}}}
			charge.Kind, charge.Bucket, charge.Unit, charge.Amount = journal.KindCharge, who.Account()+"/cash", plant.Currency, 10
			entries = append(entries, l.add(usage), l.add(charge))
		}
		head := l.head
		out[i] = link.Batch{Epoch: 1, FirstSeq: first, PrevHash: prev[:], Entries: entries, HeadHash: head[:]}
	}
	return out
}
