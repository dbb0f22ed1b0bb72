package iplookup

import (
	"context"
	"net/netip"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/network/cgnat"
	"meridian/central/office/platform/projection"
	"meridian/central/office/platform/projection/natlog"
)

const (
	// translationLife is how long before or after its report a translation may have been in use.
	translationLife = 24 * time.Hour
	// unreportedLife is how long a session without a Stop may have gone on after its last report.
	unreportedLife = time.Hour
)

// The causes that a region gives to a session whose end its NAS has not reported.
const (
	causeLostService = 3
	causeNASReboot   = 11
)

// noteMissing makes the answer incomplete if records of its time were lost or not understood. known says that the
// address has port blocks or a rule, which are judged by their own device's records.
func (l *Lookup) noteMissing(
	ctx context.Context, tx store.Tx, ip netip.Addr, found []cgnat.NATTranslation, known bool,
) error {
	regions := l.searched()
	public := ip.Is4() && !ip.IsPrivate() && !netip.MustParsePrefix("100.64.0.0/10").Contains(ip)
	if err := l.noteMarks(ctx, tx, regions, found, public); err != nil || len(l.Holders)+len(found) > 0 {
		return err
	}
	lost, err := db.Row[struct{ Stop, Events bool }](ctx, tx, "lost records of a time", `SELECT
		EXISTS (SELECT 1 FROM published.session_addresses AS a JOIN published.network_sessions AS n ON n.subscription = a.subscription
				AND n.started_at = a.started_at AND n.region = a.region AND n.nas = a.nas AND n.session_id = a.session_id
			WHERE a.network = ANY($1::TEXT[]) AND a.region = ANY($2::TEXT[])
				AND `+trueLast+` BETWEEN $4 AND $3 AND n.last_seen = a.last_seen AND n.cause IN ($5, $6)) AS stop,
		EXISTS (SELECT 1 FROM published.nat_spans
			WHERE NOT unbroken AND region = ANY($2::TEXT[]) AND to_at >= $7 AND from_at <= $8) AS events`,
		projection.NetworksAround(ip), regions, l.At, l.At.Add(-unreportedLife), causeLostService, causeNASReboot,
		l.At.Add(-translationLife), l.At.Add(natlog.Margin))
	l.incompleteIf(lost.Stop, cgnat.EndLost)
	l.incompleteIf(lost.Events && public && !known, cgnat.Gap)
	return err
}

// noteMarks looks for translations that were not stored. Flows that show one contradict only the answer "nobody".
func (l *Lookup) noteMarks(
	ctx context.Context, tx store.Tx, regions []string, found []cgnat.NATTranslation, public bool,
) error {
	marks, err := db.Rows[struct {
		Public, NAS string
		Op          int
	}](ctx, tx, "unread translations", `SELECT DISTINCT public, nas, op FROM published.nat_events
		WHERE public IN ($1, '') AND at BETWEEN $2 AND $3 AND op > $4 AND region = ANY($5::TEXT[])`,
		l.IP, l.At.Add(-translationLife), l.At.Add(translationLife), natlog.Ended, regions)
	for _, m := range marks {
		l.incompleteIf(len(l.Holders)+len(found) == 0 && (public || m.Public != ""), cgnat.NotRead)
		for i := range found {
			affected := m.Op == natlog.Unread && (m.Public != "" || m.NAS == found[i].NAS)
			found[i].DoubtIf(affected, cgnat.NotRead)
			l.incompleteIf(affected, cgnat.NotRead)
		}
	}
	return err
}

func (l *Lookup) incompleteIf(missing bool, why cgnat.Doubt) {
	if missing {
		l.Complete = false
		l.doubt(why)
	}
}
