package suite_test

import (
	"errors"
	"testing"

	"meridian/central/office/testkit"
	"meridian/internal/pure/verify"
)

// dailyVerify is what verify --checkpoint keeps between its runs.
type dailyVerify struct {
	mark verify.Mark
	from *verify.Checkpoint
}

// continueVerify runs V1 to V9 from a checkpoint, or from the start, and returns the next one. They must pass.
func (w *archiveWorld) continueVerify(last dailyVerify) (next dailyVerify, err error) {
	w.T.Helper()
	ctx := w.T.Context()
	r, err := w.Env.DB.Reader(ctx)
	testkit.Must(w.T, err)
	defer r.Close(ctx)
	next.mark, err = r.Mark(ctx)
	testkit.Must(w.T, err)
	var centre verify.CentreReader = r
	if last.from != nil {
		if centre, err = r.After(ctx, last.mark, last.from.Positions); err != nil {
			return next, err
		}
	}
	findings, from, err := verify.Continue(ctx, centre, nil, verify.Options{}, last.from)
	if next.from = from; err != nil || from == nil {
		w.T.Fatalf("%+v, %v", findings, err)
	}
	return next, nil
}

//meridian:deep
//meridian:norace
func TestDailyVerifyContinuesBesideTheArchive(t *testing.T) {
	w := startArchive(t)
	anna := w.Subscriber("Anna", "anna", "north", "100.00")
	var runs []dailyVerify
	var last dailyVerify
	for _, day := range []string{"03-01", "03-02", "03-05"} {
		w.north.Ingest(usage(anna, in2025(day+" 12:00"), 1000)...)
		var err error
		last, err = w.continueVerify(last)
		testkit.Must(t, err)
		runs = append(runs, last)
	}
	w.north.Ingest(testkit.Watermark(in2025("03-06 00:00")))
	w.ready()
	if moved := w.job("/v1/archive/run", untilMarch4); moved != 4 {
		t.Fatalf("%d entries were moved", moved)
	}
	if _, err := w.continueVerify(runs[0]); !errors.Is(err, verify.ErrMisfit) {
		t.Errorf("from before archived entries: %v", err)
	}
	for _, run := range runs[1:] { // the first of them ends with the archive
		_, err := w.continueVerify(run)
		testkit.Must(t, err)
	}
}
