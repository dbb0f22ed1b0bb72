package assurance

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/journal"
)

const (
	// exporterSetting is the kind of the region setting that makes a NAS a flow exporter.
	exporterSetting = "nas-flows"
	// A gap or unowned traffic is a finding above one byte in so many. RADIUS reports later than flows, and may count
	// the headers of the link.
	gapTolerance = 20
	// Losses are a finding above one in so many datagrams or records.
	lossTolerance = 1000
)

// FlowComparison holds a NAS's flows against its RADIUS accounting, over the full hours of the last 7 days.
type FlowComparison struct {
	Region string    `json:"region"`
	NAS    string    `json:"nas"`
	Since  time.Time `doc:"The first hour that is compared." json:"since"`

	RADIUS  int64 `doc:"Bytes in accounting requests." json:"radius_bytes"`
	Flows   int64 `doc:"Bytes in the flows of RADIUS sessions." json:"flow_bytes"`
	Gap     int64 `doc:"radius_bytes less flow_bytes." json:"gap_bytes"`
	Fixed   int64 `doc:"Bytes in the flows of fixed addresses without a RADIUS session." json:"fixed_bytes"`
	Charged int64 `doc:"The part of flow_bytes and fixed_bytes that was rated. It is zero where RADIUS is the source." json:"charged_bytes"`
	Unowned int64 `doc:"Bytes in flows whose address had no holder, or changed its holder." json:"unowned_bytes"`

	Datagrams     int64 `json:"datagrams"`
	Records       int64 `json:"records"`
	LostDatagrams int64 `doc:"By the gaps in the sequence numbers of NetFlow v9." json:"lost_datagrams"`
	LostRecords   int64 `doc:"By those of NetFlow v5 and IPFIX." json:"lost_records"`
	Discarded     int64 `doc:"Datagrams, sets or records that were damaged, had no template or found no room." json:"discarded"`
	Sampled       int64 `doc:"Records that were left out because they are samples." json:"sampled_records"`
}

func (c *FlowComparison) add(t *journal.FlowTotals) {
	add := func(sum *int64, counts ...uint64) {
		for _, n := range counts {
			*sum += int64(min(n, 1<<48))
		}
	}
	add(&c.Flows, t.Bytes-min(t.Fixed, t.Bytes))
	add(&c.Fixed, t.Fixed)
	add(&c.Charged, t.Charged)
	add(&c.Unowned, t.Unattributed, t.Ambiguous)
	add(&c.Datagrams, t.Datagrams)
	add(&c.Records, t.Records)
	add(&c.LostDatagrams, t.LostDatagrams)
	add(&c.LostRecords, t.LostRecords)
	add(&c.Discarded, t.Damaged, t.NoTemplate, t.Dropped)
	add(&c.Sampled, t.Sampled)
}

// suspect reports whether a person should look at the exporter.
func (c *FlowComparison) suspect() bool {
	return max(c.Gap, -c.Gap) > max(c.RADIUS, c.Flows)/gapTolerance || c.Unowned > (c.Flows+c.Fixed+c.Unowned)/gapTolerance ||
		c.LostDatagrams+c.Discarded > c.Datagrams/lossTolerance || c.LostRecords > c.Records/lossTolerance || c.Sampled > 0
}

func readComparisons(ctx context.Context, tx store.Tx) ([]FlowComparison, error) {
	return db.Values[FlowComparison](ctx, tx, "read the comparisons of flows", `SELECT totals FROM assurance_flows ORDER BY region, nas`)
}

// flowGap compares every exporter's flows with its accounting, and stores the result for the overview.
func (s *scan) flowGap(ctx context.Context) ([]finding, error) {
	all, err := store.Read(ctx, s.DB, "assurance.exporters", s.exporters)
	if err != nil {
		return nil, err
	}
	var found []finding
	hours := map[string][]journal.Entry{}
	for i := range all {
		c := &all[i]
		if _, read := hours[c.Region]; !read {
			if hours[c.Region], err = s.hourlyTotals(ctx, c.Region); err != nil {
				return nil, err
			}
		}
		if err := c.sum(hours[c.Region]); err != nil {
			return nil, err
		}
		if c.suspect() {
			found = append(found, finding{
				CaseEvidence: CaseEvidence{
					Subject: c.NAS, Region: c.Region, Since: &c.Since, Bytes: max(c.Gap, -c.Gap, c.Unowned), Flows: c,
				},
			})
		}
	}
	if err := s.DB.Do(ctx, "assurance.flows", func(ctx context.Context, tx store.Tx) error { return storeComparisons(ctx, tx, all) }); err != nil {
		return nil, err
	}
	return s.priced(ctx, found)
}

// exporters returns an empty comparison for each exporter. It begins with the first run that saw the exporter, so one
// that never sends anything is found too.
func (s *scan) exporters(ctx context.Context, tx store.Tx) ([]FlowComparison, error) {
	registered, err := regionsettings.List[struct{}](ctx, tx, exporterSetting)
	if err != nil {
		return nil, err
	}
	before, err := readComparisons(ctx, tx)
	return db.Column(registered, func(x regionsettings.Item[struct{}]) FlowComparison {
		c := FlowComparison{Region: x.Region, NAS: x.Key, Since: s.now.Truncate(time.Hour)}
		if i := slices.IndexFunc(before, func(b FlowComparison) bool { return b.Region == c.Region && b.NAS == c.NAS }); i >= 0 {
			c.Since = slices.MaxFunc([]time.Time{before[i].Since, s.firstHour()}, time.Time.Compare)
		}
		return c
	}), err
}

func (s *scan) firstHour() time.Time { return s.ago(week).Truncate(time.Hour) }

// hourlyTotals reads a region's totals of accounting and of flows from the first hour on.
func (s *scan) hourlyTotals(ctx context.Context, region string) (list []journal.Entry, _ error) {
	ledgers, err := s.ledgers(ctx)
	if err != nil {
		return nil, err
	}
	for _, l := range slices.DeleteFunc(ledgers, func(l ledger) bool { return l.Region != region }) {
		after, err := s.seek(ctx, l, s.firstHour())
		if err != nil {
			return nil, err
		}
		for ; after < l.Seq; after += ledgerPage {
			rows, err := query[struct{ Raw []byte }](ctx, s, `SELECT raw FROM ledger_entries
				WHERE region = $1 AND epoch = $2 AND seq > $3 AND seq <= $4 AND kind IN (13, 30) AND NOT suspense`, region, l.Epoch, after, after+ledgerPage)
			if err != nil {
				return nil, err
			}
			for _, row := range rows {
				e, err := journal.DecodeEntry(row.Raw)
				if err != nil {
					return nil, fmt.Errorf("an entry of %s after %d: %w", region, after, err)
				}
				if hourOf(&e) >= s.firstHour().Unix() {
					list = append(list, e)
				}
			}
		}
	}
	return list, nil
}

func hourOf(totals *journal.Entry) int64 {
	if totals.Kind == journal.KindNASTotals {
		return totals.Usage.From
	}
	return totals.Session.Start
}

// sum adds up the NAS's hours. Accounting from before its first flows is left out.
func (c *FlowComparison) sum(hours []journal.Entry) error {
	for i := range hours {
		if e := &hours[i]; e.Session.NAS == c.NAS && e.Kind == journal.KindFlowTotals {
			t, err := e.FlowTotals()
			if err != nil {
				return err
			}
			if c.add(&t); t.Hour < c.Since.Unix() {
				c.Since = time.Unix(t.Hour, 0).UTC()
			}
		}
	}
	for i := range hours {
		if e := &hours[i]; e.Session.NAS == c.NAS && e.Kind == journal.KindNASTotals && hourOf(e) >= c.Since.Unix() {
			c.RADIUS += volume(e.Usage.InOctets, e.Usage.OutOctets)
		}
	}
	c.Gap = c.RADIUS - c.Flows
	return nil
}

func storeComparisons(ctx context.Context, tx store.Tx, all []FlowComparison) error {
	if _, err := db.Exec(ctx, tx, "clear the comparisons of flows", `DELETE FROM assurance_flows WHERE region > ''`); err != nil {
		return err
	}
	for i := range all {
		if _, err := db.Exec(ctx, tx, "store a comparison of flows", `INSERT INTO assurance_flows (region, nas, totals) VALUES ($1, $2, $3)`,
			all[i].Region, all[i].NAS, all[i]); err != nil {
			return err
		}
	}
	return nil
}
