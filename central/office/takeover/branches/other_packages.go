package branches

import (
	"cmp"
	"context"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/takeover/pack"
)

// otherPackages has the names that other branches have uploaded, each with one such branch. They will collide with a
// branch's own when both have moved.
type otherPackages struct {
	numbers   map[string]string
	elsewhere map[string]string // logins of branches in other regions
	here      map[string]string // logins of branches in the same region
	folded    map[string]string // the same in lower case, where the region ignores case or will
}

// login returns the branch that has a login too, and whether it is of the same region.
func (o *otherPackages) login(login string) (branch string, here bool) {
	near := cmp.Or(o.here[login], o.folded[loginrule.Fold(login)])
	return cmp.Or(near, o.elsewhere[login]), near != ""
}

// readOtherPackages needs the result of readSpellings.
func (w *worker) readOtherPackages(ctx context.Context) (*otherPackages, error) {
	branches, err := store.Read(ctx, w.DB, "branches.others", w.otherBranches)
	if err != nil {
		return nil, err
	}
	o := &otherPackages{map[string]string{}, map[string]string{}, map[string]string{}, map[string]string{}}
	for i := range branches {
		b := &branches[i]
		err := w.readNames(ctx, b, o)
		if fault.Is(err, fault.Invalid) {
			w.run.Result.Notes = append(w.run.Result.Notes, "The package of "+b.ID+" cannot be read, and is not compared.")
		} else if err != nil {
			return nil, err
		}
	}
	return o, nil
}

// otherBranches returns the other branches that have a package.
func (w *worker) otherBranches(ctx context.Context, tx store.Tx) (list []Branch, _ error) {
	ids, err := db.Values[string](ctx, tx, "list other branches", `SELECT id FROM branches WHERE id > '' AND id <> $1 ORDER BY id`,
		w.branch.ID)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		b, err := w.service.branch(ctx, tx, id)
		if err != nil {
			return nil, err
		}
		if b.Package != nil && b.Package.State == Ready {
			list = append(list, b)
		}
	}
	return list, nil
}

func (w *worker) readNames(ctx context.Context, b *Branch, o *otherPackages) error {
	p, err := w.open(ctx, nil, b.ID, b.Package)
	if err != nil {
		return err
	}
	closed := map[string]bool{}
	if err := each(ctx, p, func(a pack.Account, _ *pack.RowError) error {
		if a.Number != "" {
			o.numbers[strings.Clone(a.Number)] = b.ID
		}
		if isClosed(&a, p) {
			closed[strings.Clone(a.ID)] = true
		}
		return nil
	}); err != nil {
		return err
	}
	return each(ctx, p, func(sub pack.Subscription, _ *pack.RowError) error {
		login := strings.Clone(sub.Login)
		switch {
		case login == "", statusOf(&sub) == statusClosed, closed[sub.Account]:
		case b.Region != w.branch.Region:
			o.elsewhere[login] = b.ID
		case w.spellings != nil || p.Branch.IgnoreCase:
			o.folded[loginrule.Fold(login)] = b.ID
		default:
			o.here[login] = b.ID
		}
		return nil
	})
}
