package bank

import (
	"context"
	"iter"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/format/bankfile"
)

// A line's id covers its text, so a file that is read in two encodings would be credited twice.

// recogniseMisread gives lines their ids in a file's other readings. Each reading parses the whole file, so they are
// skipped if no other line of such a day and amount is stored, or about to be.
func recogniseMisread(ctx context.Context, tx store.Tx, lines []*line, readings iter.Seq[*bankfile.File]) error {
	days := distinct(db.Column(lines, func(l *line) string { return l.Day }))
	amounts := db.Column(lines, func(l *line) int64 { return int64(l.Amount) })
	ids := db.Column(lines, func(l *line) string { return l.ID })
	possible, err := db.Value[bool](ctx, tx, "find similar bank lines", `SELECT EXISTS (SELECT 1 FROM bank_imports WHERE state = $1)
		OR EXISTS (SELECT 1 FROM bank_lines WHERE day = ANY($2::TEXT[])
			AND amount IN (SELECT unnest($3::INT8[])) AND id NOT IN (SELECT unnest($4::TEXT[])))`, Running, days, amounts, ids)
	if err != nil || !possible {
		return err
	}
	for other := range readings {
		if err := fillCurrency(ctx, tx, other); err != nil {
			return err
		}
		addMisread(lines, linesOf(other))
	}
	return nil
}

// addMisread gives lines the ids that they have in another reading of their file.
func addMisread(lines, others []*line) {
	byPlace := map[place][]*line{}
	for _, l := range others {
		at := place{l.Sources[0], l.Day, l.Amount}
		byPlace[at] = append(byPlace[at], l)
	}
	for _, l := range lines {
		at := place{l.Sources[0], l.Day, l.Amount}
		if len(byPlace[at]) == 0 {
			continue
		}
		for _, id := range byPlace[at][0].ids() {
			if !slices.Contains(l.ids(), id) {
				l.Misread = append(l.Misread, id)
			}
		}
		byPlace[at] = byPlace[at][1:]
	}
}

// discardMisreadDrafts deletes the drafts of the same file in another encoding, so that only one reading can be started.
func discardMisreadDrafts(ctx context.Context, tx store.Tx, file File) error {
	drafts, err := db.Rows[Import](ctx, tx, "list bank drafts", selectImports+` WHERE state = $1`, Draft)
	if err != nil {
		return err
	}
	for _, d := range drafts {
		if d.File.Encoding == file.Encoding || !slices.EqualFunc(d.File.Statements, file.Statements, sameSums) {
			continue
		}
		if err := deleteDraft(ctx, tx, d.ID); err != nil {
			return err
		}
	}
	return nil
}

func sameSums(a, b bankfile.Summary) bool {
	return a.From == b.From && a.To == b.To && a.Credits == b.Credits && a.Debits == b.Debits
}
