package cockroach

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/buckets/settlement"
	"meridian/internal/pure/journal"
)

// The journal of a usage charge repeats its ledger entry, and takes more room. With Config.DeriveUsageJournals it is not
// stored. Readers derive every one that is missing, whatever their own setting.

// derivable reports whether a journal is that of a settled usage charge.
func derivable(j journal.Journal) bool {
	return j.Kind == journal.KindCharge.String() && strings.HasPrefix(j.Source, "entry/") &&
		len(j.Postings) == 2 && strings.HasPrefix(j.Postings[0].Account, journal.CustomerPrepaid)
}

func withoutDerivable(list []journal.Journal) []journal.Journal {
	return slices.DeleteFunc(slices.Clone(list), derivable)
}

// DerivedJournals returns the journals that are not stored, of an epoch's entries in (after, upTo].
func DerivedJournals(ctx context.Context, t store.Tx, region string, epoch, after, upTo int64) ([]journal.Journal, error) {
	found, err := rows(ctx, running(t), "charges without a stored journal", func(r pgx.CollectableRow) ([]journal.Journal, error) {
		e := journal.Entry{Kind: journal.KindCharge, Region: region}
		err := r.Scan(&e.Epoch, &e.Seq, &e.At, &e.Account, &e.Unit, &e.Amount)
		return settlement.Post(&e).Journals, err
	}, `SELECT epoch, seq, at_us, account, unit, amount FROM ledger_entries AS e
		WHERE region = $1 AND epoch = $2 AND seq > $3 AND seq <= $4 AND kind = $5 AND NOT suspense AND (SELECT j.source
			FROM journals AS j WHERE j.source = 'entry/' || e.region || '/' || e.epoch::TEXT || '/' || e.seq::TEXT) IS NULL
		ORDER BY seq`, region, epoch, after, upTo, int16(journal.KindCharge))
	return slices.Concat(found...), err
}

// addDerived completes the journals of some sources. Those that name entries are of one epoch.
func (t *tx) addDerived(ctx context.Context, sources []string, journals map[string]*journal.Journal) error {
	var region string
	var epoch int64
	var seqs []int64
	missing := map[string]bool{}
	for _, source := range sources {
		if parts := strings.Split(source, "/"); journals[source] == nil && len(parts) == 4 && parts[0] == "entry" {
			epoch, _ = strconv.ParseInt(parts[2], 10, 64) // settlement.Source wrote both numbers
			seq, _ := strconv.ParseInt(parts[3], 10, 64)
			region, seqs, missing[source] = parts[1], append(seqs, seq), true
		}
	}
	if len(seqs) == 0 {
		return nil
	}
	derived, err := DerivedJournals(ctx, t, region, epoch, slices.Min(seqs)-1, slices.Max(seqs))
	for i := range derived {
		if j := &derived[i]; missing[j.Source] {
			journals[j.Source] = j
		}
	}
	return err
}

// derivedJournals passes those of all ledgers to fn.
func (r *Reader) derivedJournals(ctx context.Context, fn func(journal.Journal) error) error {
	type ledger struct {
		Region      string
		Epoch, Head int64
	}
	ledgers, err := rows(ctx, r.t, "ledgers", pgx.RowToStructByPos[ledger], `SELECT region, epoch, seq FROM epochs ORDER BY region, epoch`)
	if err != nil {
		return err
	}
	for _, l := range ledgers {
		for after := int64(0); after < l.Head; after += readerPage {
			page, err := DerivedJournals(ctx, r.t, l.Region, l.Epoch, after, after+readerPage)
			for i := 0; i < len(page) && err == nil; i++ {
				err = fn(page[i])
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}
