package verify

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// Options are what the records do not say of themselves.
type Options struct {
	// Offerings are all published versions. With them every usage record is
	// priced a second time; without, only its sums are checked.
	Offerings []*tariff.Offering
	// VerifyHead checks who signed a head. Without it signatures are not checked, and
	// what they are about still is.
	VerifyHead func(journal.SignedHead) error
	// TombstoneSeconds is how long an edge remembers a closed session; 0 means
	// seven days. An acknowledged session without usage may be forgotten after it.
	TombstoneSeconds int64
}

// defaultTombstone is seven days, in seconds.
const defaultTombstone = 7 * 86400

// leaseKey names a lease.
type leaseKey struct {
	region string
	epoch  uint64
	bucket string
}

// audit is the state of one run. Its memory grows with recent sessions, buckets,
// accounts, feed entities, orders and fees, and not with other entries or journals.
type audit struct {
	movedFees
	continuation
	returned map[journal.SessionKey]bool // see forgetting

	fees      feeHistories
	wrongFees int    // subscriptions that were charged wrongly below levelPaidDays
	wrongFee  string // the first of them

	ctx     context.Context
	centre  CentreReader
	witness *Witness
	opt     Options

	v1, v2, v3, v4, v5, v6, v7, v8, v9 check

	regions []Region
	reports map[string][]*report // by region, the furthest first

	// From the journals.
	suspended map[string]bool // sources of entries that were posted to suspense
	central   map[BalanceKey]*central
	books     map[BalanceKey]wide
	corrected map[journal.Unit]wide // what corrections changed of what usage has charged
	claims    map[string]*claimed   // by id; those that were met are taken out
	bins      *[binCount]bin

	buckets    map[string]*CentreBucket
	bucketIDs  []string
	claimCount int
	claimOpen  wide
	suspense   wide // left by ended epochs and not released
	epochLoss  wide // released and spent all the same

	// From the entries.
	ledger   map[leaseKey]*totals // as the centre stores them
	held     map[leaseKey]*totals // the part of it that stands in suspense
	points   map[leaseKey]point   // what a region's furthest report shows
	earned   map[earnedKey]*earned
	answered map[string]answer   // by order
	bonuses  map[bonusKey]*bonus // what was given for payments
	prices   map[offeringKey]*price
	pricers  pricer
	records  map[*WitnessSession]*recorded
	blind    int             // regions whose live state no report shows
	reached  map[string]bool // NASes of the other regions

	stray, unknown, forgotten int64            // sessions: not the witness's; not to be looked up; too old
	ended                     int64            // sessions that began before an epoch which has ended, and lack something
	began                     map[string]int64 // of a NAS's region: when its newest epoch did, if that is not the first; Unix seconds
	newest                    int64            // of these
	usageRecords, naked       int64            // the latter have no known version
	again                     int64            // heads that a node signed twice at one entry of an epoch that has ended
	late, unsettled           int64            // late entries of ended epochs; of them, waiting for two persons
	heads, met, waiting       int64            // signed heads; of them, compared; of entries that have not come
	doubted                   int64            // signed heads that contradict late entries
	doubts                    string           // the first of them
}

// Check runs V1–V9 over one consistent view of the centre, the reports of edge
// nodes and a client's witness. edges may hold several nodes of several regions;
// edges and w may be empty or nil: what cannot be checked is said. The reports
// must have been taken before the centre's view, so that what a node says it has
// had acknowledged is in that view. Findings come in the order of their ids.
func Check(ctx context.Context, centre CentreReader, edges []EdgeReport, w *Witness, opt Options) []Finding {
	returned := map[journal.SessionKey]bool{}
	findings := checkOnce(ctx, centre, edges, w, opt, returned)
	if len(returned) > 0 { // see forgetting
		findings = checkOnce(ctx, centre, edges, w, opt, returned)
	}
	return findings
}

func checkOnce(ctx context.Context, centre CentreReader, edges []EdgeReport, w *Witness, opt Options,
	returned map[journal.SessionKey]bool,
) []Finding {
	a := newAudit(ctx, centre, w, opt, returned)
	a.run(edges)
	return a.findings()
}

func newAudit(ctx context.Context, centre CentreReader, w *Witness, opt Options,
	returned map[journal.SessionKey]bool,
) *audit {
	a := &audit{
		returned: returned,
		ctx:      ctx, centre: centre, witness: w, opt: opt, fees: feeHistories{},
		v1: check{id: "V1"}, v2: check{id: "V2"}, v3: check{id: "V3"}, v4: check{id: "V4"}, v5: check{id: "V5"},
		v6: check{id: "V6"}, v7: check{id: "V7"}, v8: check{id: "V8"}, v9: check{id: "V9"},
		reports: map[string][]*report{}, suspended: map[string]bool{}, central: map[BalanceKey]*central{},
		books: map[BalanceKey]wide{}, claims: map[string]*claimed{}, bins: new([binCount]bin), buckets: map[string]*CentreBucket{},
		ledger: map[leaseKey]*totals{}, held: map[leaseKey]*totals{}, points: map[leaseKey]point{},
		answered: map[string]answer{}, earned: map[earnedKey]*earned{}, corrected: map[journal.Unit]wide{}, bonuses: map[bonusKey]*bonus{}, records: map[*WitnessSession]*recorded{}, reached: map[string]bool{}, began: map[string]int64{},
	}
	if a.opt.TombstoneSeconds == 0 {
		a.opt.TombstoneSeconds = defaultTombstone
	}
	a.loadPrices()
	return a
}

func (a *audit) findings() []Finding {
	out := make([]Finding, 0, 9)
	for _, c := range []*check{&a.v1, &a.v2, &a.v3, &a.v4, &a.v5, &a.v6, &a.v7, &a.v8, &a.v9} {
		out = append(out, c.finding())
	}
	return out
}

func (a *audit) run(edges []EdgeReport) {
	regions, err := a.centre.Regions(a.ctx)
	if a.unread("the regions", err, &a.v1, &a.v2, &a.v3, &a.v4, &a.v5, &a.v6, &a.v7, &a.v9) {
		a.checkAutonomy()
		return
	}
	a.regions = regions
	a.openReports(edges)
	if a.misfit = a.fitCheckpoint(); a.misfit != nil {
		return
	}
	a.readJournals()
	a.readBuckets()
	a.walkRegions()
	if a.misfit != nil {
		return
	}
	a.checkBonuses()
	a.checkRefunds()
	a.checkFees()
	a.checkReplicas()
	a.checkBuckets()
	a.checkBooks()
	a.checkRevenue()
	a.checkWitness()
	a.checkAutonomy()
	a.summarize()
	a.noteLimits()
}

// unread marks the checks that depend on what could not be read. A check that did
// not run to its end is not passed.
func (a *audit) unread(what string, err error, checks ...*check) bool {
	if err == nil {
		return false
	}
	for _, c := range checks {
		c.fail("not checked: reading %s at the centre: %v; check that the database responds, then run again", what, err)
	}
	return true
}

func (a *audit) readBuckets() {
	err := a.centre.Buckets(a.ctx, func(b CentreBucket) error {
		if a.buckets[b.ID] != nil {
			a.v1.fail("bucket %s appears twice at the centre: its money would count twice", b.ID)
			return nil
		}
		a.bucketIDs = append(a.bucketIDs, b.ID)
		a.buckets[b.ID] = &b
		return nil
	})
	a.unread("the buckets", err, &a.v1, &a.v6)
}

// lease returns the centre's row of a lease, or nil.
func (a *audit) lease(k leaseKey) *LeaseTotals {
	b := a.buckets[k.bucket]
	if b == nil {
		return nil
	}
	for i := range b.Leases {
		if l := &b.Leases[i]; l.Region == k.region && l.Epoch == k.epoch {
			return l
		}
	}
	return nil
}

// report is an edge report with what is derived from it.
type report struct {
	*EdgeReport
	label  string
	hashes []journal.Hash // of Entries, chained from AckedHash
	walked bool           // the ledger was followed up to its Seq
	acked  bool           // the ledger held its Acked
}

// openReports sorts the reports by region, the furthest first, and checks each
// one's own part of the chain.
func (a *audit) openReports(edges []EdgeReport) {
	known := map[string]*Region{}
	for i := range a.regions {
		known[a.regions[i].Name] = &a.regions[i]
	}
	for i := range edges {
		r := &report{EdgeReport: &edges[i], label: fmt.Sprintf("node %s of region %s", edges[i].Node, edges[i].Region)}
		switch region := known[r.Region]; {
		case r.Epoch == 0: // a new node, or one that has just begun to replay
			a.v5.note("node %s has no epoch yet", r.Node)
		case region == nil:
			a.v5.fail("%s: the centre knows no such region: its ledger cannot be compared", r.label)
		case r.Epoch > region.Epoch:
			a.v5.fail("%s is in epoch %d, but the newest epoch that the centre issued is %d", r.label, r.Epoch, region.Epoch)
		default:
			a.checkTail(r)
			a.reports[r.Region] = append(a.reports[r.Region], r)
		}
	}
	for _, list := range a.reports {
		slices.SortStableFunc(list, func(x, y *report) int {
			return cmp.Or(cmp.Compare(y.Epoch, x.Epoch), cmp.Compare(y.Index, x.Index), cmp.Compare(y.Seq, x.Seq), cmp.Compare(x.Node, y.Node))
		})
	}
}

// summarize says what was counted; a check with a fault shows that instead.
func (a *audit) summarize() {
	nodes := 0
	for _, list := range a.reports {
		nodes += len(list)
	}
	edges := fmt.Sprintf("%d nodes compared", nodes)
	if nodes == 0 {
		edges = "no node was queried, so live state was not compared"
	}
	a.v1.note("%d buckets: journals, entries and leases agree; %s", len(a.bucketIDs), edges)
	if !a.suspense.isZero() {
		a.v1.note("%s micro-units and allowance units in suspense, left by ended epochs", a.suspense)
	}
	if !a.epochLoss.isZero() {
		a.v4.note("%s written off for ended epochs: released to customers although already spent", a.epochLoss)
	}
	if a.late > 0 {
		a.v1.note("%d late entries of ended epochs, %d of them not settled", a.late, a.unsettled)
	}
	if a.claimCount > 0 {
		a.v1.note("%d receivables, %s micro-units still unpaid", a.claimCount, a.claimOpen)
	}
	priced := "each priced again independently"
	if len(a.opt.Offerings) == 0 {
		priced = "sums only, because the catalog's prices were not given"
	} else if a.naked > 0 {
		priced = fmt.Sprintf("%d of them without an offering version in the catalog", a.naked)
	}
	a.v2.note("%d usage records without gaps or overlaps, %s; %s", a.usageRecords, priced, edges)
	if a.witness == nil {
		a.v2.note("no --witness, so the usage that clients sent was not compared")
	}
	a.noteWrongFees()
	a.v5.note("the hash chain of %d entries in %d regions is intact; %s", a.v5.checked-a.met, len(a.regions), edges)
	if a.again > 0 {
		a.v5.note("%d checkpoints were signed twice at one log index of an ended epoch: nodes were restored from a backup, or someone else has their keys", a.again)
	}
	switch {
	case a.heads == 0 && a.continued():
		a.v5.note("no new signed checkpoints")
	case a.heads == 0:
		a.v5.note("no signed checkpoints")
	case a.opt.VerifyHead == nil:
		a.v5.note("%d signed checkpoints match, %d wait for their entries; their signatures were not checked, because no --ca was given", a.heads-a.waiting-a.doubted, a.waiting)
	default:
		a.v5.note("%d signed checkpoints match, %d wait for their entries", a.heads-a.waiting-a.doubted, a.waiting)
	}
	if a.doubted > 0 {
		a.v5.note("%d signed checkpoints contradict late entries, which need dual approval: %s", a.doubted, a.doubts)
	}
	a.v7.note("%d journals balance and match their entries; %d entries in suspense", a.v7.checked, len(a.suspended))
	a.v9.note("%d feed rows in order, %d orders with exactly one result; %s", a.v9.checked, len(a.answered), edges)
	if nodes == 0 {
		a.v4.note("%s", edges)
	}
}
