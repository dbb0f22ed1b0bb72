package branches

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/zones"
	"meridian/internal/takeover/acquisition"
)

type branchStatementRequest struct {
	Ref
	acquisition.StatementRequest
}

func (s *service) startStatement(ctx context.Context, c *call, in branchStatementRequest) (Run, error) {
	if err := c.branch.ready(acquisition.Kind); err != nil {
		return Run{}, err
	}
	if e := in.Earlier; e != nil {
		if _, err := zones.Load(zones.Latest, e.Zone); err != nil || e.Currency != c.branch.Package.Currency {
			return Run{}, fault.Bad("earlier", "", "the statement has another currency, or no time zone",
				"give one of this branch")
		}
		in.QualifyingRule = e.Rule
	}
	if err := in.Validate(); err != nil {
		return Run{}, fault.Bad("tax_percent", in.TaxPercent, "not a percentage", "write a number from 0 to 100, such as 0.5")
	}
	in.QualifyingRule = in.WithDefaults()
	return s.start(ctx, c, acquisition.Kind, Request{Statement: &in.StatementRequest})
}

// statement puts the statement of a package beside that of the accounts that have moved.
func (w *worker) statement(ctx context.Context) error {
	all, err := w.packageStatement(ctx)
	if err != nil {
		return err
	}
	if w.branch.Moved > 0 {
		zone := "UTC"
		if len(all) > 0 {
			zone = all[0].Zone
		}
		live, err := w.liveStatement(ctx, zone)
		if err != nil {
			return err
		}
		all = append(all, live)
		live.Values["claimed"] = all[0].Values["claimed"]
	}
	w.run.Result.Statements, w.run.Result.Passed = all, true
	return nil
}

// packageStatement returns at most one. Once the package is deleted, it is the last one that was made by the same rule.
func (w *worker) packageStatement(ctx context.Context) ([]acquisition.Figures, error) {
	in, p := w.run.Request.Statement, w.branch.Package
	if in.Earlier != nil {
		return []acquisition.Figures{*in.Earlier}, nil
	}
	if p.State != Ready {
		for _, r := range slices.Backward(w.branch.all) {
			if all := r.Result.Statements; len(all) > 0 && all[0].Hash != "" && all[0].Rule == in.QualifyingRule {
				return slices.Clone(all[:1]), nil
			}
		}
		return nil, nil
	}
	hash := sha256.New()
	if _, err := io.Copy(hash, io.NewSectionReader(w.content(ctx, nil, w.branch.ID, p), 0, p.Size)); err != nil {
		return nil, err
	}
	opened, err := w.open(ctx, nil, w.branch.ID, p)
	if err != nil {
		return nil, err
	}
	figures, err := acquisition.OfPackage(ctx, opened, hex.EncodeToString(hash.Sum(nil)), in.QualifyingRule)
	figures.Branch = w.branch.Name
	return []acquisition.Figures{figures}, unreadable(err)
}

func (w *worker) liveStatement(ctx context.Context, zoneName string) (acquisition.Figures, error) {
	head := acquisition.Figures{Branch: w.branch.Name, Currency: w.run.Result.Currency, At: w.Now(),
		Rule: w.run.Request.Statement.QualifyingRule}
	zone, err := zones.Load(zones.Latest, zoneName)
	if err != nil {
		return head, err
	}
	reader, err := store.Read(ctx, w.DB, "branches.taxes", w.newLiveReader)
	if err != nil {
		return head, err
	}
	book := acquisition.NewBook(head, zone)
	w.total.Store(w.branch.Moved)
	for _, wave := range w.branch.Waves {
		for after, more := "", wave.State != RolledBack; more; more = after != "" {
			batch, err := store.Read(ctx, w.DB, "branches.statement", func(ctx context.Context, tx store.Tx) (*liveBatch, error) {
				return reader.read(ctx, tx, &wave, after)
			})
			if err != nil {
				return head, err
			}
			batch.addTo(book)
			w.done.Add(int64(len(batch.ids)))
			after = batch.next
		}
	}
	return book.Close(), nil
}
