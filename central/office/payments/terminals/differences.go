package terminals

import (
	"context"
	"fmt"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/internal/pure/money"
)

// Kinds of differences.
const (
	MissingHere  = "missing_here"  // listed, and not booked
	MissingThere = "missing_there" // booked, and not listed
	OtherAmount  = "amount"
	OtherAccount = "account"
	Conflict     = "conflict" // a pay request repeated a txn_id with another account or sum
)

// Outcomes of differences.
const (
	Credited  = "credited"
	Reversed  = "reversed"
	Dismissed = "dismissed"
)

const payerPurpose = "agent difference"

// Difference is a payment on which an agent and the centre disagree.
type Difference struct {
	ID        string `json:"id"`
	Agent     string `json:"agent"`
	Day       string `json:"day"`
	TxnID     string `json:"txn_id"`
	Kind      string `enum:"missing_here,missing_there,amount,account,conflict" json:"kind"`
	Listed    string `doc:"The agent's amount." json:"listed"`
	Booked    string `doc:"The centre's amount when the difference was found." json:"booked"`
	Payer     string `doc:"The account as the agent gave it, while the difference is open." json:"payer,omitempty" needs:"personal:read"`
	Account   string `doc:"The account that was credited." json:"account,omitempty"`
	Number    string `json:"account_number,omitempty"`
	Customer  string `json:"customer,omitempty"`
	ToCredit  string `doc:"The amount that credit would book." json:"to_credit,omitempty"`
	ToReverse string `doc:"The amount that reverse would take back." json:"to_reverse,omitempty"`
	Outcome   string `doc:"credited, reversed or dismissed. Absent while it is open." json:"outcome,omitempty"`
	Note      string `json:"note,omitempty" needs:"personal:read"`
	DecidedBy string `json:"decided_by,omitempty"`
}

// Decision is the request that credits or reverses a difference.
type Decision struct {
	ID      string `json:"-" path:"id"`
	Amount  string `doc:"The difference's to_credit or to_reverse." json:"amount"`
	Account string `doc:"The number or id of the account for a missing payment, in place of the registry's." json:"account,omitempty" maxLength:"200"`
	Note    string `json:"note,omitempty" maxLength:"500"`
}

// Dismissal is the request that closes a difference without moving money.
type Dismissal struct {
	ID   string `json:"-" path:"id"`
	Note string `doc:"Why nothing is booked." json:"note" maxLength:"500"`
}

type difference struct {
	ID, Agent, Day, TxnID, Kind string
	Listed, Booked              money.Amount
	Account, Number, Customer   string
	Payer                       []byte
	Outcome, Note, DecidedBy    string

	typed string // Payer in the clear
}

// gap is what must be credited, or if negative reversed, to agree with the registry.
func (d difference) gap() money.Amount {
	if d.Outcome != "" || d.Kind == OtherAccount || d.Kind == Conflict {
		return 0
	}
	return d.Listed - d.Booked
}

func (d difference) view() Difference {
	v := Difference{ID: d.ID, Agent: d.Agent, Day: d.Day, TxnID: d.TxnID, Kind: d.Kind, Listed: d.Listed.String(), Booked: d.Booked.String(),
		Payer: d.typed, Account: d.Account, Number: d.Number, Customer: d.Customer, Outcome: d.Outcome, Note: d.Note, DecidedBy: d.DecidedBy}
	if gap := d.gap(); gap > 0 {
		v.ToCredit = gap.String()
	} else if gap < 0 {
		v.ToReverse = (-gap).String()
	}
	return v
}

// addDifferences leaves out those that are open already, or were dismissed with the same amounts.
func (s *service) addDifferences(ctx context.Context, tx store.Tx, agent, day string, list []difference) (err error) {
	for i := range list {
		d := &list[i]
		d.ID = s.NewID()
		if d.Payer, err = s.DataKey.Seal(payerPurpose, d.ID, []byte(d.typed)); err != nil {
			return err
		}
	}
	_, err = db.Exec(ctx, tx, "store differences", `INSERT INTO agent_differences (id, agent, day, txn_id, kind, listed, booked, account, payer)
		SELECT t.id, $1::TEXT, $2::TEXT, t.txn_id, t.kind, t.listed, t.booked, t.account, t.payer
		FROM unnest($3::TEXT[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::INT8[], $8::TEXT[], $9::BYTEA[]) AS t (id, txn_id, kind, listed, booked, account, payer)
		WHERE NOT EXISTS (SELECT 1 FROM agent_differences AS d WHERE d.agent = $1::TEXT AND d.day = $2::TEXT AND d.txn_id = t.txn_id AND d.kind = t.kind
			AND (d.outcome = '' OR d.outcome = 'dismissed' AND d.listed = t.listed AND d.booked = t.booked))`, agent, day,
		db.Column(list, func(d difference) string { return d.ID }), db.Column(list, func(d difference) string { return d.TxnID }),
		db.Column(list, func(d difference) string { return d.Kind }), db.Column(list, func(d difference) int64 { return int64(d.Listed) }),
		db.Column(list, func(d difference) int64 { return int64(d.Booked) }), db.Column(list, func(d difference) string { return d.Account }),
		db.Column(list, func(d difference) []byte { return d.Payer }))
	return err
}

// dropMissing removes the difference of a payment that arrives after its registry.
func dropMissing(ctx context.Context, tx store.Tx, agent string, in osmp.Request) error {
	_, err := db.Exec(ctx, tx, "drop a late payment's difference", `DELETE FROM agent_differences
		WHERE agent = $1 AND day = $2 AND txn_id = $3 AND kind = $4 AND listed = $5 AND outcome = ''`, agent, in.Day, in.TxnID, MissingHere, int64(in.Sum))
	return err
}

func (s *service) readDifferences(ctx context.Context, tx store.Tx, where string, args ...any) ([]difference, error) {
	rows, err := db.Rows[difference](ctx, tx, "read differences", `SELECT d.id, d.agent, d.day, d.txn_id, d.kind, d.listed, d.booked, d.account, d.payer,
		d.outcome, d.note, d.decided_by, coalesce(a.number::TEXT, '') AS number, coalesce(a.customer, '') AS customer
		FROM agent_differences AS d LEFT JOIN published.accounts AS a ON a.id = d.account WHERE `+where, args...)
	for i, d := range rows {
		if d.Payer != nil {
			text, err := s.DataKey.Open(payerPurpose, d.ID, d.Payer)
			if err != nil {
				return nil, fmt.Errorf("open the payer of a difference: %w", err)
			}
			rows[i].typed = string(text)
		}
	}
	return rows, err
}

func (s *service) loadDifference(ctx context.Context, tx store.Tx, id string) (difference, error) {
	rows, err := s.readDifferences(ctx, tx, `d.id = $1`, id)
	if err != nil {
		return difference{}, err
	}
	if len(rows) == 0 {
		return difference{}, fault.Missing("id", id, "the difference", "reload the list: a late payment or a new registry may have removed it")
	}
	return rows[0], nil
}

func (s *service) getDifference(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (Difference, error) {
	d, err := s.loadDifference(ctx, tx, in.ID)
	return d.view(), err
}

type differencesRequest struct {
	ID    string `json:"-" path:"id"`
	Day   string `doc:"Only those of this day." query:"day"`
	State string `doc:"Without it, both are listed." enum:"open,settled" query:"state"`
	api.Page
}

func (s *service) listDifferences(ctx context.Context, tx store.Tx, _ *api.Call, in differencesRequest) (out api.List[Difference], _ error) {
	var day, txn, id string
	if err := db.ParseCursor(in.After, &day, &txn, &id); err != nil {
		return out, err
	}
	if err := checkDay(in.Day); err != nil {
		return out, err
	}
	if _, err := loadAgent(ctx, tx, in.ID); err != nil {
		return out, err
	}
	rows, err := s.readDifferences(ctx, tx, `d.agent = $1 AND (d.day, d.txn_id, d.id) > ($2, $3, $4) AND ($5::TEXT = '' OR d.day = $5::TEXT)
		AND ($6::TEXT = '' OR (d.outcome = '') = ($6::TEXT = 'open')) ORDER BY d.day, d.txn_id, d.id LIMIT $7`,
		in.ID, day, txn, id, in.Day, in.State, in.Limit+1)
	return api.ListOf(db.Column(rows, difference.view), in.Limit, func(d Difference) string { return db.Cursor(d.Day, d.TxnID, d.ID) }), err
}
