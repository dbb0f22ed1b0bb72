package equipment

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/records/normal"
	"meridian/internal/pure/money"
)

const maxModel = 60 // characters

// Item is a piece of equipment.
type Item struct {
	Serial       string         `db:"serial_number" json:"serial"`
	Model        string         `json:"model"`
	Deposit      string         `doc:"The default deposit of its rentals." json:"deposit" needs:"money:read"`
	Currency     money.Currency `json:"currency"`
	State        string         `enum:"in_stock,reserved,rented,damaged,lost,retired" json:"state"`
	Customer     string         `doc:"Who has it." json:"customer,omitempty"`
	CustomerName string         `json:"customer_name,omitempty" needs:"personal:read"`
}

var serialForm = regexp.MustCompile(`^[A-Z0-9]{3,40}$`)

// foldSerial removes letter case and separators, which labels and scanners write in different ways.
func foldSerial(text string) string { return strings.ToUpper(normal.Code(text)) }

func parseSerial(field, text string) (string, error) {
	if strings.ContainsAny(text, ",;\t،") { // folding would join them into one
		return "", fault.Bad(field, text, "these are several serial numbers", "put each on a line of its own")
	}
	if serial := foldSerial(text); serialForm.MatchString(serial) {
		return serial, nil
	}
	return "", fault.Bad(field, text, "this is not a serial number", "use 3 to 40 Latin letters and digits")
}

func parseModel(field, text string) (string, error) {
	model := strings.Join(strings.Fields(text), " ")
	if model == "" || utf8.RuneCountInString(model) > maxModel {
		return "", fault.Bad(field, "", "the item needs a model", "name it in at most 60 characters")
	}
	return model, nil
}

func readItems(ctx context.Context, tx store.Tx, where string, args ...any) ([]Item, error) {
	type row struct {
		Item
		Micros money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "read equipment", `SELECT i.serial_number, i.model, i.deposit AS micros, i.currency, i.state,
			coalesce(r.customer, '') AS customer, coalesce((SELECT c.name FROM published.customers AS c WHERE c.id = r.customer), '') AS customer_name
		FROM equipment_items AS i LEFT JOIN equipment_rentals AS r ON r.id = i.rental WHERE `+where, args...)
	return db.Column(rows, func(r row) Item {
		r.Deposit = r.Micros.String()
		return r.Item
	}), err
}

type itemFilter struct {
	api.Page
	Q      string `doc:"A part of the serial number or the model." maxLength:"100" query:"q"`
	Serial string `doc:"A whole serial number." maxLength:"100" query:"serial"`
	State  string `enum:"in_stock,reserved,rented,damaged,lost,retired" query:"state"`
}

func listItems(ctx context.Context, tx store.Tx, c *api.Call, in itemFilter) (api.List[Item], error) {
	where := db.Where{Args: []any{in.Limit + 1}}
	if err := where.After(in.After, `i.serial_number > ?`, new(string)); err != nil {
		return api.List[Item]{}, err
	}
	where.Filter(`i.state = ?`, in.State)
	where.Filter(`i.serial_number = ?`, foldSerial(in.Serial))
	where.And(`strpos(i.serial_number, ?::TEXT) > 0 OR strpos(lower(i.model), lower(?::TEXT)) > 0`, foldSerial(in.Q), in.Q)
	where.Filter(`r.id IS NULL OR `+regionSQL+` = ANY(?::TEXT[])`, c.User.Regions)
	found, err := readItems(ctx, tx, where.SQL()+` ORDER BY i.serial_number LIMIT $1`, where.Args...)
	return api.ListOf(found, in.Limit, func(i Item) string { return db.Cursor(i.Serial) }), err
}

// Delivery is the request of POST /v1/equipment.
type Delivery struct {
	Serials []string `json:"serials" maxItems:"1000" minItems:"1" nullable:"false"`
	Model   string   `json:"model"`
	Deposit string   `doc:"In the installation's currency. The default is none." form:"decimal" json:"deposit,omitempty"`
}

// Added is the response of POST /v1/equipment.
type Added struct {
	Serials []string `doc:"As they are stored." json:"serials" nullable:"false"`
}

func (s *Service) addItems(ctx context.Context, tx store.Tx, _ *api.Call, in Delivery) (out Added, _ error) {
	var faults fault.Collector
	currency := postpaid.DefaultCurrency(s.env)
	model, err := parseModel("model", in.Model)
	faults.Add(err)
	deposit, err := postpaid.ParseSum("deposit", cmp.Or(in.Deposit, "0"), currency)
	faults.Add(err)
	known, err := db.Values[string](ctx, tx, "find serial numbers", `SELECT serial_number FROM equipment_items WHERE serial_number = ANY($1::TEXT[])`,
		db.Column(in.Serials, foldSerial))
	if err != nil {
		return out, err
	}
	for i, text := range in.Serials {
		field := fmt.Sprintf("serials[%d]", i)
		serial, err := parseSerial(field, text)
		if err == nil && (slices.Contains(known, serial) || slices.Contains(out.Serials, serial)) {
			err = fault.Bad(field, text, "this serial number is listed already", "remove the line")
		}
		faults.Add(err)
		out.Serials = append(out.Serials, serial)
	}
	if err := faults.Err(); err != nil {
		return out, err
	}
	return out, insertItems(ctx, tx, out.Serials, model, deposit, currency)
}

func insertItems(ctx context.Context, tx store.Tx, serials []string, model string, deposit money.Amount, currency money.Currency) error {
	_, err := db.Exec(ctx, tx, "add equipment", `INSERT INTO equipment_items (serial_number, model, deposit, currency, state, rental)
		SELECT n, $2::TEXT, $3::INT8, $4::TEXT, 'in_stock', '' FROM unnest($1::TEXT[]) AS t (n) ON CONFLICT (serial_number) DO NOTHING`,
		serials, model, int64(deposit), string(currency))
	return err
}

// ItemChange is the request of POST /v1/equipment/change. A field that is left out stays.
type ItemChange struct {
	Serial  string `json:"serial" maxLength:"100"`
	Model   string `json:"model,omitempty"`
	Deposit string `form:"decimal" json:"deposit,omitempty"`
	State   string `enum:"in_stock,damaged,lost,retired" json:"state,omitempty"`
}

func errTaken(field, serial string) error {
	return fault.New(fault.Conflict, field, serial, "this item is reserved or rented", "check the serial number, or take the item back first")
}

func errNoItem(serial string) error {
	return fault.Missing("serial", serial, "the item", "choose one from the list")
}

func changeItem(ctx context.Context, tx store.Tx, c *api.Call, in ItemChange) (Item, error) {
	found, err := readItems(ctx, tx, `i.serial_number = $1`, foldSerial(in.Serial))
	if err != nil {
		return Item{}, err
	}
	if len(found) == 0 {
		return Item{}, errNoItem(in.Serial)
	}
	item := found[0]
	if item.Customer != "" {
		return Item{}, errTaken("serial", in.Serial)
	}
	c.Object, c.Before = "equipment/"+item.Serial, item
	if item.Model, err = parseModel("model", cmp.Or(in.Model, item.Model)); err != nil {
		return Item{}, err
	}
	deposit, err := postpaid.ParseSum("deposit", cmp.Or(in.Deposit, item.Deposit), item.Currency)
	if err != nil {
		return Item{}, err
	}
	item.Deposit, item.State = deposit.String(), cmp.Or(in.State, item.State)
	_, err = db.Exec(ctx, tx, "change an item", `UPDATE equipment_items SET model = $2, deposit = $3, state = $4 WHERE serial_number = $1`,
		item.Serial, item.Model, int64(deposit), item.State)
	return item, err
}

func placeItem(ctx context.Context, tx store.Tx, serial, state, rental string) error {
	_, err := db.Exec(ctx, tx, "move an item", `UPDATE equipment_items SET state = $2, rental = $3 WHERE serial_number = $1`, serial, state, rental)
	return err
}
