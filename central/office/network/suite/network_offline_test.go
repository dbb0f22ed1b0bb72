package suite_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/buckets/settlement"
	"meridian/central/core/regions"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/replication/identity"
	"meridian/replication/link"
)

type offlinePeriod struct {
	LostAt                   time.Time `json:"lost_at"`
	BackAt                   time.Time `json:"back_at"`
	Entries, Sessions, Bytes int64
	UsageRecords             int64 `json:"usage_records"`
	Charged                  []struct{ Amount, Currency string }
	Books                    string
	InSuspense               int64    `json:"in_suspense"`
	SignedBy                 []string `json:"signed_by"`
}

// absence is a centre that last heard the region north an hour ago.
type absence struct {
	*testkit.World
	ca   *identity.CA
	lost time.Time
	line testkit.Subscriber
}

func startAbsence(t *testing.T, changes ...func(*central.Config)) *absence {
	ca, err := identity.NewCA("nodes", time.Now().Add(-2*time.Hour), 4*time.Hour)
	testkit.Must(t, err)
	trust := func(cfg *central.Config) { cfg.Authority = ca.Certificate() }
	a := &absence{World: testkit.Start(t, append(changes, trust)...), ca: ca, lost: time.Now().Add(-time.Hour)}
	a.line = a.Subscriber("Anna", "anna", "north", "100.00")
	a.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('north', $1, 'n1', 0)`, a.lost)
	return a
}

// heartbeat sends one, and waits until it is stored. It must be the region's first.
func (a *absence) heartbeat(region, mode string, backlog uint64) {
	a.Env.Core.Regions.Health(a.T.Context(), region, link.Health{Mode: mode, BacklogEntries: backlog})
	a.Await("the heartbeat is stored", func() bool {
		return a.Number(`SELECT count(*) FROM region_contacts WHERE region = $1 AND node = ''`, region) == 1
	})
}

func (a *absence) periods(region string) []offlinePeriod {
	var list api.List[offlinePeriod]
	a.Get("/v1/network/regions/"+region+"/offline-periods", &list)
	return list.Items
}

func (a *absence) await(books string, entries int64) (p offlinePeriod) {
	a.T.Helper()
	a.Await(fmt.Sprintf("the period is %s with %d entries", books, entries), func() bool {
		p = a.periods("north")[0]
		return p.Books == books && p.Entries == entries
	})
	return p
}

func (a *absence) minute(n int) time.Time { return a.lost.Add(time.Duration(n) * time.Minute) }

// money is an entry that the region wrote some minutes after its last heartbeat.
func (a *absence) money(minute int, kind journal.Kind, amount, detail string) journal.Entry {
	return journal.Entry{
		Kind: kind, At: a.minute(minute).UnixMicro(), Unit: "EUR", Amount: testkit.Micro(amount),
		Account: a.line.Account, Subscription: a.line.Subscription, Bucket: a.line.Account + "/cash", Detail: detail,
	}
}

// usage is a record of 1000 bytes of a session that began in the minute start.
func (a *absence) usage(minute, start int, number uint32) journal.Entry {
	began := a.minute(start).Unix()
	return journal.Entry{
		Kind: journal.KindUsage, At: a.minute(minute).UnixMicro(), Cut: number,
		Account: a.line.Account, Subscription: a.line.Subscription,
		Session: journal.SessionKey{NAS: "nas", ID: fmt.Sprint(began), Start: began},
		Usage:   &journal.UsageRecord{Number: number, From: began, To: began, InOctets: 200, OutOctets: 800},
	}
}

// sign sends a node's checkpoint of the whole ledger, with the hash of the entry at a position.
func (a *absence) sign(node string, position int) {
	bundle, err := a.ca.Issue(identity.Node("north", node), a.lost, 3*time.Hour)
	testkit.Must(a.T, err)
	key, err := bundle.Signer()
	testkit.Must(a.T, err)
	ledger := a.Ledger("north")
	head := journal.SignedHead{Certificate: key.Certificate(), Head: journal.Head{
		Region: "north", Node: node, Epoch: 1, Seq: uint64(len(ledger.Raw)), Hash: ledger.Hashes[position],
		Index: 1, At: time.Now().UnixMicro(),
	}}
	head.Signature, err = key.Sign(head.Message())
	testkit.Must(a.T, err)
	_, err = a.Env.Core.Regions.Heads(a.T.Context(), "north", [][]byte{head.Encode()})
	testkit.Must(a.T, err)
}

//meridian:deep
func TestAnOfflinePeriodIsSummarisedFromTheLedger(t *testing.T) {
	t.Parallel()
	a := startAbsence(t)
	ledger := a.Ledger("north")
	ledger.Ingest(a.usage(-9, -10, 1), a.money(-9, journal.KindCharge, "7.00", ""))
	a.heartbeat("north", "isolated", 2110)
	if p := a.periods("north")[0]; p.LostAt.Sub(a.lost).Abs() > time.Minute || p.BackAt.Before(a.lost.Add(59*time.Minute)) {
		t.Errorf("contact was lost at %s, but the period is %+v", a.lost, p)
	}

	// The first entry was written before the link broke, and the session of the second began before.
	ledger.Ingest(a.money(-1, journal.KindCharge, "9.00", ""), a.usage(1, -5, 1), a.usage(3, 2, 1),
		a.money(3, journal.KindCharge, "1.25", ""))
	a.await("arriving", 3)
	for n := range uint32(2100) { // more than one transaction reads
		ledger.Add(a.usage(4, 2, n+2))
	}
	ledger.Ingest(
		a.money(5, journal.KindRecurring, "10.00", ""), a.money(5, journal.KindBorrowed, "0.50", ""),
		a.money(6, journal.KindOverrun, "0.20", settlement.DetailOwed),
		a.money(6, journal.KindOverrun, "0.30", settlement.DetailAbsorbed),
		a.money(7, journal.KindReversed, "0.05", settlement.DetailOwed),
		a.usage(90, 59, 1), a.money(90, journal.KindCharge, "3.00", ""), // after the return
	)
	p := a.await("posted", 2108)
	a.Want("2102 1 2102000 [{11.40 EUR}] 0", p.UsageRecords, p.Sessions, p.Bytes, p.Charged, p.InSuspense)

	a.sign("n3", 1) // contradicts the ledger
	a.await("held", 2108)
	a.Tx(func(ctx context.Context, tx store.Tx) error {
		_, err := a.Env.Core.Regions.ReleaseTx(ctx, tx, "north", true)
		return err
	})
	a.sign("n2", len(ledger.Raw))
	a.Equal("nodes", a.await("agreed", 2108).SignedBy, []string{"n2"})
	noc := a.User("northerner", access.NOC, "north")
	a.Lacks(noc.Do("GET", "/v1/network/regions/north/offline-periods", "", nil).Body, "11.40")
	a.Lacks(a.Page(noc, "/console/regions/north").Text(), "11.40", "Charged")
	noc.Refused(403, "GET", "/v1/network/regions/south/offline-periods", nil)
	a.Refused(404, "GET", "/v1/network/regions/west/offline-periods", nil)

	a.Exec(`INSERT INTO offline_periods (region, lost_at, back_at, epoch, summary, finished)
		SELECT region, $1::TIMESTAMPTZ, $2::TIMESTAMPTZ, epoch, summary, TRUE FROM offline_periods`,
		a.lost.Add(-75*time.Hour), a.lost.Add(-72*time.Hour))
	b := a.Browser(access.Admin)
	b.Open("/console/regions/north")
	b.See("Last time offline", "2.1 MB", "11.40 EUR", "The books agree", "signed afterwards: n2", "Earlier times offline", "3 h")
	b.Check("region-offline-periods")
}

func TestAnOfflinePeriodReportsEntriesInSuspense(t *testing.T) {
	t.Parallel()
	a := startAbsence(t)
	unknown := a.money(2, journal.KindCharge, "4.00", "")
	unknown.Bucket = "nobody/cash"
	a.Ledger("north").Ingest(a.money(1, journal.KindCharge, "1.00", ""), unknown)
	a.heartbeat("north", "isolated", 0) // an idle region writes no later entry
	p := a.await("suspense", 2)
	a.Want("1 [{1.00 EUR}]", p.InSuspense, p.Charged)
}

func TestALostRegionIsNotCalledComplete(t *testing.T) {
	t.Parallel()
	a := startAbsence(t)
	a.Ledger("north").Ingest()
	a.Tx(func(ctx context.Context, tx store.Tx) error {
		if _, err := a.Env.Core.Regions.CloseTx(ctx, tx, "north", "fire"); err != nil {
			return err
		}
		_, err := a.Env.Core.Regions.OpenEpochTx(ctx, tx, "north", 1, regions.Heir{}, "new machines")
		return err
	})
	a.heartbeat("north", "connected", 0)
	a.await("new_epoch", 0)
}

func TestOnlyASilenceIsAnOfflinePeriod(t *testing.T) {
	t.Parallel()
	t.Run("a first heartbeat", func(t *testing.T) {
		a := startAbsence(t)
		a.heartbeat("south", "isolated", 0)
		a.Want("0", len(a.periods("south")))
	})
	t.Run("a sandbox", func(t *testing.T) {
		start := time.Now().AddDate(-1, 0, 0)
		a := startAbsence(t, testkit.SandboxAt(t, start))
		a.heartbeat("north", "connected", 0) // it was stopped together with the centre
		a.Want("0", len(a.periods("north")))

		a.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('south', $1, 's1', 0)`, a.lost)
		a.heartbeat("south", "isolated", 0)
		if p := a.periods("south")[0]; p.BackAt.Sub(start).Abs() > time.Hour || p.BackAt.Sub(p.LostAt) > 2*time.Hour {
			t.Errorf("the sandbox began at %s, and the period is %+v", start, p)
		}
	})
}
