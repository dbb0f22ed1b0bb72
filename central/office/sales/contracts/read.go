package contracts

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

func read(ctx context.Context, tx store.Tx, where string, args ...any) ([]Contract, error) {
	return db.Rows[Contract](ctx, tx, "read contracts", `SELECT `+columns+` FROM contracts WHERE `+where, args...)
}

// OfOrder returns an order's valid contract, or the zero value.
func (s *Service) OfOrder(ctx context.Context, tx store.Tx, order string) (Contract, error) {
	found, err := read(ctx, tx, `sales_order = $1 AND sales_order <> '' AND voided_at IS NULL`, order)
	return cmp.Or(found...), err
}

// open returns a contract's content, which is nil after erasure.
func (s *Service) open(ctx context.Context, tx store.Tx, k *Contract) (out *content, _ error) {
	sealed, err := db.Value[[]byte](ctx, tx, "read a contract's text", `SELECT content FROM contracts WHERE id = $1`, k.ID)
	if err = cmp.Or(err, s.env.DataKey.Err()); err != nil || sealed == nil {
		return nil, err
	}
	texts, err := s.people.OpenTexts(ctx, tx, k.Customer, map[string][]byte{k.ID: sealed})
	if text := texts[k.ID]; text != "" {
		err = json.Unmarshal([]byte(text), &out)
	}
	return out, err
}

// Listed is a contract with its customer's name.
type Listed struct {
	Contract
	CustomerName string `json:"customer_name" needs:"personal:read"`
	Erased       bool   `doc:"Its text was erased with the customer's data." json:"erased,omitempty"`
}

type filter struct {
	api.Page
	Customer string `query:"customer"`
	Number   string `doc:"A part of the number." maxLength:"40" query:"number"`
}

func listContracts(ctx context.Context, tx store.Tx, c *api.Call, in filter) (api.List[Listed], error) {
	where := db.Where{Args: []any{in.Limit + 1}}
	if err := where.After(in.After, `number < ?`, new(string)); err != nil {
		return api.List[Listed]{}, err
	}
	where.Filter(`customer = ?`, in.Customer)
	where.Filter(`strpos(number, ?::TEXT) > 0`, strings.ToUpper(in.Number))
	where.Filter(`region = ANY(?::TEXT[])`, c.User.Regions)
	found, err := db.Rows[Listed](ctx, tx, "list contracts", `SELECT `+columns+`, content IS NULL AS erased,
			(SELECT c.name FROM published.customers AS c WHERE c.id = k.customer) AS customer_name
		FROM contracts AS k WHERE `+where.SQL()+` ORDER BY number DESC LIMIT $1`, where.Args...)
	return api.ListOf(found, in.Limit, func(k Listed) string { return db.Cursor(k.Number) }), err
}

func (s *Service) export(ctx context.Context, tx store.Tx, customer string) (any, error) {
	found, err := read(ctx, tx, `customer = $1 ORDER BY number`, customer)
	out := make([]struct {
		Contract
		Content *content `json:"content,omitempty"`
	}, len(found))
	for i := range found {
		if out[i].Contract = found[i]; err == nil {
			out[i].Content, err = s.open(ctx, tx, &found[i])
		}
	}
	return out, err
}

func erase(ctx context.Context, tx store.Tx, customer string) error {
	_, err := db.Exec(ctx, tx, "erase the texts of contracts", `UPDATE contracts SET content = NULL WHERE customer = $1`, customer)
	return err
}
