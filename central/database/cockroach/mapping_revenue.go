package cockroach

import (
	"context"
	"fmt"
	"math/big"

	"github.com/jackc/pgx/v5"

	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

type revenueStore struct{ *tx }

// Add has the sums modulo 100 % from the database: they are decimals without a bound.
func (t revenueStore) Add(ctx context.Context, in []revenue.Row) (map[revenue.Key]int64, error) {
	found, err := rows(ctx, t.tx, "add to what was charged", func(r pgx.CollectableRow) (x revenue.Row, err error) {
		return x, r.Scan(&x.Region, &x.Offering, &x.Version, &x.Component, &x.Unit, &x.Day, &x.Amount)
	}, `INSERT INTO revenue (region, offering, version, component, unit, day, amount)
		SELECT region, offering, version, component, unit, day, amount
		FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[], $4::TEXT[], $5::TEXT[], $6::INT4[], $7::INT8[]) AS t (region, offering, version, component, unit, day, amount)
		ON CONFLICT (region, offering, version, component, unit, day) DO UPDATE SET amount = revenue.amount + excluded.amount
		RETURNING region, offering, version, component, unit, day, (amount % 1000000)::INT8`,
		column(in, func(x revenue.Row) string { return x.Region }), column(in, func(x revenue.Row) string { return x.Offering }),
		column(in, func(x revenue.Row) int64 { return int64(x.Version) }), column(in, func(x revenue.Row) string { return x.Component }),
		column(in, func(x revenue.Row) string { return string(x.Unit) }), column(in, func(x revenue.Row) int32 { return x.Day }),
		column(in, func(x revenue.Row) int64 { return x.Amount }))
	out := make(map[revenue.Key]int64, len(in)/2)
	for i := range found {
		if x := &found[i]; x.Day == revenue.AllTime {
			out[x.Key] = revenue.Rest(x.Amount)
		}
	}
	return out, err
}

func (t revenueStore) Between(ctx context.Context, from, to int32) ([]revenue.Sum, error) {
	return rows(ctx, t.tx, "what was charged", func(r pgx.CollectableRow) (x revenue.Sum, err error) {
		var sum *int64
		if err := r.Scan(&x.Region, &x.Offering, &x.Version, &x.Component, &x.Unit, &sum); err != nil {
			return x, err
		}
		if sum == nil {
			return x, money.ErrOverflow
		}
		x.Amount = *sum
		return x, nil
	}, `SELECT region, offering, version, component, unit, CASE WHEN abs(sum(amount)) < 9223372036000000000 THEN sum(amount)::INT8 END
		FROM revenue WHERE day >= $1 AND day < $2 GROUP BY region, offering, version, component, unit
		ORDER BY region, offering, version, component, unit`, from, to)
}

func (t revenueStore) Rests(ctx context.Context, day int32) (map[revenue.Key]int64, error) {
	list, err := rows(ctx, t.tx, "what was charged before", func(r pgx.CollectableRow) (x revenue.Sum, err error) {
		return x, r.Scan(&x.Region, &x.Offering, &x.Version, &x.Component, &x.Unit, &x.Amount)
	}, `SELECT region, offering, version, component, unit, (sum(CASE WHEN day = 0 THEN amount ELSE -amount END) % 1000000)::INT8
		FROM revenue WHERE day = 0 OR day >= $1 GROUP BY region, offering, version, component, unit`, day)
	out := make(map[revenue.Key]int64, len(list))
	for _, x := range list {
		out[x.Key] = revenue.Rest(x.Amount)
	}
	return out, err
}

func (t revenueStore) InsertTaxRate(ctx context.Context, r revenue.TaxRate) error {
	_, err := t.exec(ctx, "insert a tax rate", `INSERT INTO tax_rates (code, from_day, set_us, percent, operator) VALUES ($1, $2, $3, $4, $5)`,
		r.Code, r.From, r.SetAt, int64(r.Percent), r.Operator)
	return err
}

func (t revenueStore) TaxRates(ctx context.Context) ([]revenue.TaxRate, error) {
	return rows(ctx, t.tx, "tax rates", func(row pgx.CollectableRow) (r revenue.TaxRate, err error) {
		return r, row.Scan(&r.Code, &r.From, &r.SetAt, &r.Percent, &r.Operator)
	}, `SELECT code, from_day, set_us, percent, operator FROM tax_rates ORDER BY code, from_day, set_us`)
}

// Revenue implements verify.CentreReader. A sum that 64 bits do not hold comes in parts.
func (r *Reader) Revenue(ctx context.Context, fn func(verify.Revenue) error) error {
	return r.revenue(ctx, `SELECT region, offering, version, component, unit, day, amount::TEXT FROM revenue
		WHERE (region, offering, version, component, unit, day) > ($1, $2, $3, $4, $5, $6)
		ORDER BY region, offering, version, component, unit, day LIMIT $7`, fn)
}

// revenue walks the rows of a statement that takes the last row's key and a limit.
func (r *Reader) revenue(ctx context.Context, sql string, fn func(verify.Revenue) error) error {
	const part = 1_000_000_000_000_000_000
	type wide struct {
		verify.Revenue
		parts int64
	}
	return walk(func(last *wide) ([]wide, error) {
		if last == nil {
			last = &wide{Revenue: verify.Revenue{Day: -1}}
		}
		return rows(ctx, r.t, "what was charged", func(row pgx.CollectableRow) (x wide, err error) {
			var sum string
			if err := row.Scan(&x.Region, &x.Offering, &x.Version, &x.Component, &x.Unit, &x.Day, &sum); err != nil {
				return x, err
			}
			parts, ok := new(big.Int).SetString(sum, 10)
			if !ok {
				return x, fmt.Errorf("%q is no whole number", sum)
			}
			rest := new(big.Int)
			parts.QuoRem(parts, big.NewInt(part), rest) // the servers would round the quotient
			x.parts, x.Amount = parts.Int64(), rest.Int64()
			return x, nil
		}, sql, last.Region, last.Offering, int64(last.Version), last.Component, string(last.Unit), last.Day, readerPage)
	}, func(x wide) error {
		for ; x.parts != 0; x.parts -= sign(x.parts) {
			whole := x.Revenue
			whole.Amount = sign(x.parts) * part
			if err := fn(whole); err != nil {
				return err
			}
		}
		return fn(x.Revenue)
	})
}

func sign(n int64) int64 {
	if n < 0 {
		return -1
	}
	return 1
}
