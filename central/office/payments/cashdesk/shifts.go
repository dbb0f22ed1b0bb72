package cashdesk

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Shift is a cashier's time at a desk.
type Shift struct {
	Number   int64     `json:"number"`
	Cashier  string    `json:"cashier"`
	Own      bool      `doc:"You are its cashier." json:"own"`
	Desk     string    `json:"desk,omitempty"`
	OpenedAt time.Time `json:"opened_at"`
	ClosedAt time.Time `json:"closed_at,omitzero"`
	ClosedBy string    `json:"closed_by,omitempty"`
	Note     string    `json:"note,omitempty"`
	Differs  bool      `doc:"The count differs from the expected cash." json:"differs"`
	Drawers  []Drawer  `json:"drawers" nullable:"false"`
}

// Drawer is a shift's cash in one currency.
type Drawer struct {
	Currency   string `json:"currency"`
	Float      string `doc:"The cash at the opening." json:"float"`
	Receipts   int    `json:"receipts"`
	Received   string `json:"received"`
	Reversed   string `json:"reversed"`
	PaidOut    string `doc:"Absent if nothing was paid out." json:"paid_out,omitempty"`
	Expected   string `doc:"Float plus received, less reversed and paid out." json:"expected"`
	Counted    string `doc:"Absent while the shift is open." json:"counted,omitempty"`
	Difference string `doc:"Counted less expected. A shortage is negative." json:"difference,omitempty"`
}

// Cash is an amount in a drawer.
type Cash struct {
	Currency money.Currency `doc:"The default is the installation's." json:"currency,omitempty"`
	Amount   string         `json:"amount"`
}

// shift is a row of cash_shifts.
type shift struct {
	Number               int64
	Cashier, CashierName string
	Desk, ClosedBy, Note string
	OpenedAt             time.Time
	ClosedAt             *time.Time
	Drawers              []drawer
	Entries              int64
}

type drawer struct {
	Currency money.Currency `json:"currency"`
	Float    money.Amount   `json:"float"`
	Receipts int            `json:"receipts"`
	Received money.Amount   `json:"received"`
	Reversed money.Amount   `json:"reversed"`
	PaidOut  money.Amount   `json:"paid_out,omitempty"`
	Counted  money.Amount   `json:"counted"`
}

func (d drawer) expected() money.Amount { return d.Float + d.Received - d.Reversed - d.PaidOut }

// drawer returns the drawer of a currency, which it adds if needed.
func (h *shift) drawer(c money.Currency) *drawer {
	i := slices.IndexFunc(h.Drawers, func(d drawer) bool { return d.Currency == c })
	if i < 0 {
		i, h.Drawers = len(h.Drawers), append(h.Drawers, drawer{Currency: c})
	}
	return &h.Drawers[i]
}

func (h *shift) differs() bool {
	return h.ClosedAt != nil && slices.ContainsFunc(h.Drawers, func(d drawer) bool { return d.Counted != d.expected() })
}

func (h *shift) view(user access.Principal) Shift {
	out := Shift{Number: h.Number, Cashier: h.CashierName, Own: h.Cashier == user.ID, Desk: h.Desk, OpenedAt: h.OpenedAt.UTC(),
		ClosedBy: h.ClosedBy, Note: h.Note, Differs: h.differs()}
	if h.ClosedAt != nil {
		out.ClosedAt = h.ClosedAt.UTC()
	}
	out.Drawers = db.Column(h.Drawers, func(d drawer) Drawer {
		text := d.Currency.Exact
		v := Drawer{
			Currency: string(d.Currency), Float: text(d.Float), Receipts: d.Receipts, Received: text(d.Received),
			Reversed: text(d.Reversed), Expected: text(d.expected()),
		}
		if d.PaidOut != 0 {
			v.PaidOut = text(d.PaidOut)
		}
		if h.ClosedAt != nil {
			v.Counted, v.Difference = text(d.Counted), text(d.Counted-d.expected())
		}
		return v
	})
	return out
}

func readShifts(ctx context.Context, tx store.Tx, where string, args ...any) ([]shift, error) {
	return db.Rows[shift](ctx, tx, "read cash shifts", `SELECT number, cashier, cashier_name, desk, closed_by, note, opened_at, closed_at, drawers, entries
		FROM cash_shifts WHERE `+where, args...)
}

// visible is the condition that a user may see a shift, and takes viewer as $1 to $4. A supervisor who is limited to
// regions sees the cashiers who are limited to some of those.
const visible = `(cashier = $1 OR $2::BOOL AND ($3::BOOL OR array_length(regions, 1) > 0 AND regions <@ $4::TEXT[]))`

func viewer(user access.Principal, more ...any) []any {
	return append([]any{user.ID, user.Can(access.CashSupervise), !user.Limited(), append([]string{}, user.Regions...)}, more...)
}

type byNumber struct {
	Number int64 `json:"-" path:"number"`
}

func visibleShift(ctx context.Context, tx store.Tx, user access.Principal, number int64) (*shift, error) {
	found, err := readShifts(ctx, tx, visible+` AND number = $5`, viewer(user, number)...)
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, fault.Missing("number", strconv.FormatInt(number, 10), "the shift", "choose one from the list of shifts")
	}
	return &found[0], nil
}

// lockOpenShift returns the user's open shift, or a conflict.
func lockOpenShift(ctx context.Context, tx store.Tx, user access.Principal) (*shift, error) {
	found, err := readShifts(ctx, tx, `open_for = $1 FOR UPDATE`, user.ID)
	if len(found) == 0 {
		return nil, cmp.Or[error](err, fault.New(fault.Conflict, "", "", "the cashier has no open shift", "open a shift at the cash desk first"))
	}
	return &found[0], nil
}

func (h *shift) save(ctx context.Context, tx store.Tx) error {
	var openFor *string
	if h.ClosedAt == nil {
		openFor = &h.Cashier
	}
	_, err := db.Exec(ctx, tx, "save a cash shift", `UPDATE cash_shifts
		SET open_for = $2, closed_at = $3, closed_by = $4, note = $5, drawers = $6, entries = $7, differs = $8
		WHERE number = $1`, h.Number, openFor, h.ClosedAt, h.ClosedBy, h.Note, h.Drawers, h.Entries, h.differs())
	return err
}

// parseCash reads an amount that notes and coins can make up. It may be zero.
func parseCash(field, text string, currency money.Currency) (money.Amount, error) {
	sum, err := money.Parse(text)
	switch {
	case err != nil || sum < 0 || sum > tariff.MaxPrice:
		return 0, fault.Bad(field, text, "this is not a valid amount of cash", "write a number such as 25.00")
	case sum%currency.MinorUnit() != 0:
		return 0, fault.Bad(field, text, "the amount has too many decimals for its currency", "write a number such as 25.00")
	}
	return sum, nil
}

// readCash passes each amount of a list to set, with its drawer, and returns the currencies.
func (s *service) readCash(h *shift, field string, list []Cash, set func(*drawer, money.Amount)) (seen []money.Currency, _ error) {
	for i, cash := range list {
		at, currency := fmt.Sprintf("%s[%d].", field, i), cmp.Or(cash.Currency, s.Installation.Currency)
		if currency.Validate() != nil || slices.Contains(seen, currency) {
			return nil, fault.Bad(at+"currency", string(currency), "the currency is not valid, or is given twice",
				"give each currency once, as a code such as EUR")
		}
		sum, err := parseCash(at+"amount", cash.Amount, currency)
		if err != nil {
			return nil, err
		}
		set(h.drawer(currency), sum)
		seen = append(seen, currency)
	}
	return seen, nil
}

// Opening is the request of POST /v1/cash/shifts.
type Opening struct {
	Desk  string `doc:"The desk or office, as receipts name it." json:"desk,omitempty" maxLength:"100"`
	Float []Cash `doc:"The cash in the drawer." json:"float,omitempty" maxItems:"20"`
}

func (s *service) openShift(ctx context.Context, tx store.Tx, c *api.Call, in Opening) (Shift, error) {
	h := &shift{Cashier: c.User.ID, CashierName: cmp.Or(c.User.Name, c.User.Login), Desk: strings.TrimSpace(in.Desk), OpenedAt: s.Now()}
	if _, err := s.readCash(h, "float", in.Float, func(d *drawer, sum money.Amount) { d.Float = sum }); err != nil {
		return Shift{}, err
	}
	if len(h.Drawers) == 0 {
		h.drawer(s.Installation.Currency)
	}
	open, err := readShifts(ctx, tx, `open_for = $1`, c.User.ID)
	if err != nil {
		return Shift{}, err
	}
	if len(open) > 0 {
		return Shift{}, fault.New(fault.Conflict, "", "", "you already have an open shift", "close it first")
	}
	if h.Number, err = corerows.NextNumber(ctx, tx, "cash_shifts"); err != nil {
		return Shift{}, err
	}
	_, err = db.Exec(ctx, tx, "open a cash shift", `INSERT INTO cash_shifts (number, cashier, cashier_name, regions,
		desk, open_for, opened_at, closed_by, note, drawers, entries, differs)
		VALUES ($1, $2, $3, $4, $5, $2, $6, '', '', $7, 0, false)`, h.Number, h.Cashier, h.CashierName,
		append([]string{}, c.User.Regions...), h.Desk, h.OpenedAt, h.Drawers)
	c.Object = fmt.Sprint("cash-shift/", h.Number)
	return h.view(c.User), err
}

// Closing is the request of POST /v1/cash/shifts/{number}/close.
type Closing struct {
	Number  int64  `json:"-" path:"number"`
	Counted []Cash `doc:"The cash in the drawer, in each of the shift's currencies." json:"counted" maxItems:"200" nullable:"false"`
	Note    string `doc:"What explains a difference." json:"note,omitempty" maxLength:"500"`
}

func (s *service) closeShift(ctx context.Context, tx store.Tx, c *api.Call, in Closing) (Shift, error) {
	h, err := visibleShift(ctx, tx, c.User, in.Number)
	if err != nil {
		return Shift{}, err
	}
	if h.ClosedAt != nil {
		return Shift{}, fault.New(fault.Conflict, "", "", "the shift is already closed", "reload it")
	}
	counted, err := s.readCash(h, "counted", in.Counted, func(d *drawer, sum money.Amount) { d.Counted = sum })
	if err != nil {
		return Shift{}, err
	}
	for _, d := range h.Drawers {
		if !slices.Contains(counted, d.Currency) {
			return Shift{}, fault.Bad("counted", string(d.Currency), "a currency of the shift was not counted", "give its amount, even if that is 0")
		}
	}
	h.ClosedAt, h.ClosedBy, h.Note = new(s.Now()), cmp.Or(c.User.Name, c.User.Login), strings.TrimSpace(in.Note)
	c.Object = fmt.Sprint("cash-shift/", h.Number)
	return h.view(c.User), h.save(ctx, tx)
}

func getShift(ctx context.Context, tx store.Tx, c *api.Call, in byNumber) (Shift, error) {
	h, err := visibleShift(ctx, tx, c.User, in.Number)
	if err != nil {
		return Shift{}, err
	}
	return h.view(c.User), nil
}

// CurrentShift is the response of GET /v1/cash/current-shift.
type CurrentShift struct {
	Shift    *Shift `doc:"Absent if you have no open shift." json:"shift,omitempty"`
	LastDesk string `doc:"The desk of your latest shift." json:"last_desk,omitempty"`
}

func currentShift(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (out CurrentShift, _ error) {
	found, err := readShifts(ctx, tx, `open_for = $1`, c.User.ID)
	if len(found) > 0 {
		out.Shift = new(found[0].view(c.User))
	} else if err == nil { // the bound keeps it cheap for those who never open a shift
		found, err = readShifts(ctx, tx, `cashier = $1 AND number > (SELECT max(number) - 1000 FROM cash_shifts) ORDER BY number DESC LIMIT 1`, c.User.ID)
	}
	if len(found) > 0 {
		out.LastDesk = found[0].Desk
	}
	return out, err
}

type shiftFilter struct {
	api.Page
	State   string `doc:"differs lists the closed shifts whose count was not as expected." enum:"open,closed,differs" query:"state"`
	Cashier string `doc:"A part of the cashier's or the desk's name." maxLength:"100" query:"cashier"`
}

func listShifts(ctx context.Context, tx store.Tx, c *api.Call, in shiftFilter) (api.List[Shift], error) {
	before := int64(math.MaxInt64)
	if err := db.ParseCursor(in.After, &before); err != nil {
		return api.List[Shift]{}, err
	}
	state := map[string]string{"open": ` AND open_for IS NOT NULL`, "closed": ` AND open_for IS NULL`, "differs": ` AND differs`}[in.State]
	found, err := readShifts(ctx, tx, visible+state+` AND number < $5 AND strpos(lower(cashier_name || ' ' || desk), lower($6::TEXT)) > 0
		ORDER BY number DESC LIMIT $7`, viewer(c.User, before, in.Cashier, in.Limit+1)...)
	return api.ListOf(db.Column(found, func(h shift) Shift { return h.view(c.User) }), in.Limit, func(h Shift) string { return db.Cursor(h.Number) }), err
}
