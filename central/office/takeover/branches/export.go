package branches

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/central/core/statements/statement"
	"meridian/central/database/db"
	"meridian/central/office/kit/readtx"
	"meridian/internal/format/tabular"
)

func (s *service) auditDownload(ctx context.Context, c *api.Call, branch, path string) error {
	return s.DB.Do(ctx, "branches.download", func(ctx context.Context, tx store.Tx) error {
		return s.Core.Access.Record(ctx, tx, access.Audit{Operator: c.User.Login, From: c.From, Action: "GET " + Path + "/" + branch + path,
			Object: "branch/" + branch, Before: []byte("null"), After: []byte("null")})
	})
}

// exportWave lists what the old system must book after a roll-back. The id of a row is the same in every download.
func (s *service) exportWave(ctx context.Context, c *api.Call, in waveRef) (api.File, error) {
	wave, err := readtx.Wrap(s.DB, "branches.read", onBranch(s, s.getRun))(ctx, c, RunRef{in.Ref, KindWave, in.Number})
	if err != nil {
		return api.File{}, err
	}
	if wave.State != RolledBack {
		return api.File{}, conflict("the wave has not been rolled back", "roll it back first")
	}
	write := func(w io.Writer) error {
		table := tabular.Table{Header: []string{"account", "number", "time", "kind", "amount", "currency", "text", "id",
			"login"}, Numeric: []bool{4: true}}
		err := table.WriteCSV(w)
		for after, more := "", true; more && err == nil; {
			var b waveBatch
			if table.Rows, err = store.Read(ctx, s.DB, "branches.export", func(ctx context.Context, tx store.Tx) (rows [][]string, err error) {
				b, err = s.readWave(ctx, tx, in.Branch, in.Number, after)
				for i := 0; i < len(b.accounts) && err == nil; i++ {
					rows, err = s.appendMovements(ctx, tx, rows, &b.accounts[i])
				}
				if err != nil {
					return nil, err
				}
				paid, err := s.paidUntilRows(ctx, tx, &wave, &b)
				return append(rows, paid...), err
			}); err == nil {
				after, more, err = b.next, b.next != "", table.AppendCSV(w)
			}
		}
		if err != nil {
			return err
		}
		if table.Rows, err = s.changeRows(ctx, c, &wave); err != nil {
			return err
		}
		return table.AppendCSV(w)
	}
	return api.File{Name: fmt.Sprintf("%s-wave-%d.csv", in.Branch, in.Number), Write: write},
		s.auditDownload(ctx, c, in.Branch, fmt.Sprintf("/waves/%d/export", in.Number))
}

// changeRows lists the changes that move no money. Only those who handle packages, which have all passwords, get the new ones.
func (s *service) changeRows(ctx context.Context, c *api.Call, wave *Run) ([][]string, error) {
	back := Run{Branch: wave.Branch, Kind: KindRollBack, Number: wave.Number}
	changes, err := store.Read(ctx, s.DB, "branches.export", func(ctx context.Context, tx store.Tx) ([]change, error) {
		return allLines[change](ctx, s, tx, back.list(changeList), "")
	})
	return db.Column(changes, func(x change) []string {
		if x.Kind == passwordChange && (!c.User.Can(access.BranchesMigrate) || c.User.Limited()) {
			x.Value = ""
		}
		at := x.At.UTC().Format(time.RFC3339)
		return []string{x.Account, x.Number, at, x.Kind, "0.00", string(wave.Result.Currency), x.Value, x.ID, x.Login}
	}), err
}

// appendMovements adds an account's payments and charges since the cut-over. They sum to what was handed back.
func (s *service) appendMovements(ctx context.Context, tx store.Tx, rows [][]string, a *movedAccount) ([][]string, error) {
	st, err := s.Core.Statement.OfTx(ctx, tx, a.Account, 1, endOfTime().UnixMicro())
	if err != nil {
		return nil, err
	}
	// Offline credit changes no balance.
	leftOut := []statement.LineKind{statement.LineOpeningBalance, statement.LineOpeningDebt, statement.LineBorrowed, statement.LineRepaid,
		statement.LineKind(payments.MigrationCredit), statement.LineKind(payments.MigrationDebit)}
	rest := a.HandedBack
	for _, l := range st.Lines {
		if amount := l.Amount - l.Owed; amount != 0 && !slices.Contains(leftOut, l.Kind) && !movesOldDeposit(&l) {
			rest -= amount
			rows = append(rows, []string{a.SourceID, a.Number, time.UnixMicro(l.At).UTC().Format(time.RFC3339),
				string(l.Kind), amount.String(), string(st.Currency), l.Text, l.Source, ""})
		}
	}
	if rest != 0 {
		rows = append(rows, []string{a.SourceID, a.Number, "", "not_handed_back", rest.String(), string(st.Currency),
			"offsets later rows, which are still on account " + a.Account, "", ""})
	}
	return rows, nil
}
