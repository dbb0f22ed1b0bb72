package bench

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/core"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/feed"
	books "meridian/central/core/ledger"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/cmd/meridian/local/plant"
	"meridian/replication/seal"
)

// seedWriters lets the generator and the database work at the same time.
const seedWriters = 2

// script is the names of one language. A family name is up to three syllables and an ending.
type script struct {
	given, syllables []string
	ending           string
	middleName       bool
}

func scripts() []script {
	return []script{
		{strings.Fields("Anna John Maria David Sarah James Emma Michael Olivia Thomas Laura Peter Helen Oscar Julia Victor"),
			strings.Fields("an bar car den el fos gar har jen kel lan mor nor pat ros smi tay val wil yor"), "son", false},
		{strings.Fields("Иван Александр Сергей Дмитрий Андрей Алексей Михаил Пётр Николай Павел Олег Фёдор Юрий Виктор Роман Егор"),
			strings.Fields("иван петр смир куз поп вас сок мих нов фед мор вол леб сем ег пав коз степ ник орл"), "ов", true},
		{strings.Fields("محمد أحمد علي فاطمة عمر خالد مريم يوسف سارة حسن نور إبراهيم ليلى سعيد هدى طارق"),
			strings.Fields("حمد نصر صبر كمل رشد زيد قسم بكر جبر خطب دسق سلم شمر طيب عمر غنم فهد مصر نجر هشم"), "ي", true},
	}
}

// resident is a customer of the office benchmark. Everything about one follows from their number.
type resident struct{ id, given, middle, family, login, phone, email string }

// pick is a fixed hash of a number, in [0, size).
func pick(n, salt, size int) int {
	return int(scatter(uint64(n+1)<<8+uint64(salt))>>33) % size //nolint:gosec // both are small and not negative
}

// common picks a word, the first ones most often: one name in five is the commonest, as in real lists.
func common(words []string, n, salt int) string {
	return words[pick(n, salt, 1+pick(n, salt+100, len(words)))]
}

func residentOf(all []script, n int) resident {
	s := &all[n%len(all)]
	r := resident{id: fmt.Sprintf("c%08d", n), given: common(s.given, n, 1), login: importRow(n).Login}
	for i := range 1 + pick(n, 2, 3) {
		r.family += common(s.syllables, n, 3+i)
	}
	if r.family += s.ending; s.middleName {
		r.middle = common(s.given, n, 7)
	}
	r.phone, r.email = fmt.Sprintf("+447%09d", int64(n)*387_420_489%1_000_000_000), r.login+"@example.com"
	return r
}

func (r *resident) name() string {
	return strings.Join(strings.Fields(r.given+" "+r.middle+" "+r.family), " ")
}

// officeSeeder writes customers with the import's code. It leaves out the journals and the regions'
// feed, which neither the search nor the page reads.
type officeSeeder struct {
	db      *cockroach.DB
	imports *imports.Service
	count   int
}

func newOfficeSeeder(ctx context.Context, p *plant.Plant) (*officeSeeder, error) {
	url, err := plant.ReadStoreURL(p.State)
	if err != nil {
		return nil, err
	}
	key, err := datakey.Load(p.DataKeyFile())
	if err != nil {
		return nil, err
	}
	ring, err := seal.NewRing([]seal.Key{{ID: 1, Bytes: [32]byte{1}}}) // no node will open the passwords
	if err != nil {
		return nil, err
	}
	s := &officeSeeder{}
	if s.db, err = cockroach.Open(ctx, url, cockroach.DefaultConfig()); err != nil {
		return nil, err
	}
	s.imports = core.NewServices(s.db, core.Deps{
		Sealer: core.Rings{plant.Region: ring}, Now: time.Now, NewID: rand.Text, Feed: feed.DefaultConfig(),
	}).Imports
	s.imports.Base = records.ImportBase(&feature.Env{DB: s.db, DataKey: key})
	return s, nil
}

// grow adds customers until there are size, and refreshes the planner's statistics.
func (s *officeSeeder) grow(ctx context.Context, cfg *Config, size int) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var next atomic.Int64
	var writers sync.WaitGroup
	next.Store(int64(s.count))
	for range seedWriters {
		writers.Go(func() {
			for ctx.Err() == nil {
				first := int(next.Add(imports.MaxRows)) - imports.MaxRows
				if first >= size {
					return
				}
				if first%(100*imports.MaxRows) < imports.MaxRows {
					cfg.say("writing customers: %d of %d", first, size)
				}
				if err := s.write(ctx, first, min(first+imports.MaxRows, size)); err != nil {
					stop(err)
				}
			}
		})
	}
	writers.Wait()
	s.count = size
	err := context.Cause(ctx)
	for _, table := range strings.Fields("customers accounts subscriptions customer_terms customer_profiles buckets leases payments ledger_balances") {
		if err == nil {
			err = analyze(ctx, s.db, table)
		}
	}
	return err
}

// analyze refreshes the planner's statistics of a table.
func analyze(ctx context.Context, database *cockroach.DB, table string) error {
	return database.Do(ctx, "bench.analyze", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "analyze", "ANALYZE "+table)
		return err
	})
}

func (s *officeSeeder) write(ctx context.Context, first, end int) error {
	all, rows := scripts(), make([]imports.Row, end-first)
	for i := range rows {
		r := residentOf(all, first+i)
		rows[i] = importRow(first + i)
		rows[i].CustomerID, rows[i].Name, rows[i].Phone, rows[i].Email = r.id, r.name(), r.phone, r.email
	}
	r, err := prepareRows(ctx, s.db, s.imports, rows)
	if err != nil {
		return err
	}
	balances, err := books.Fold(rows[0].Login, r.Journals)
	if err != nil {
		return err
	}
	return s.db.Do(ctx, "bench.seed", func(ctx context.Context, tx store.Tx) error {
		for _, step := range []func() error{
			func() error { return s.imports.Base.Insert(ctx, tx, r.Customers, r.Accounts) },
			func() error { return s.imports.AddContactsTx(ctx, tx, r.Contacts) },
			func() error { return s.db.Accounts(tx).InsertSubscriptions(ctx, r.Subscriptions) },
			func() error { return s.db.Buckets(tx).InsertBuckets(ctx, r.Buckets) },
			func() error { return s.db.Buckets(tx).SaveLeases(ctx, r.Leases) },
			func() error { return s.db.Payments(tx).Insert(ctx, r.Credits) },
			func() error { return s.db.Imports(tx).InsertClaims(ctx, r.Debts) },
			func() error { return s.db.Ledger(tx).AddBalances(ctx, balances) },
		} {
			if err := step(); err != nil {
				return fmt.Errorf("write customers %d to %d: %w", first, end, err)
			}
		}
		return nil
	})
}
