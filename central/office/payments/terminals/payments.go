package terminals

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/payments/intake"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/internal/pure/money"
)

// Payment is a payment that an agent reported.
type Payment struct {
	ID       string    `json:"id"`
	TxnID    string    `json:"txn_id"`
	PrvTxn   string    `doc:"The number that the agent was given." json:"prv_txn"`
	Day      string    `doc:"The day of its registry." json:"day"`
	Account  string    `json:"account"`
	Number   string    `json:"account_number"`
	Customer string    `json:"customer"`
	Amount   string    `json:"amount"`
	Net      string    `doc:"The amount after reversals and corrections." json:"net"`
	At       time.Time `json:"at"`
}

// booked is a stored payment of an agent.
type booked struct {
	Payment, TxnID, Day       string
	Account, Number, Customer string
	Payer                     []byte
	Amount, Net               money.Amount
	AtUS                      int64
}

func (b booked) view() Payment {
	return Payment{ID: b.Payment, TxnID: b.TxnID, PrvTxn: prvTxn(b.Payment), Day: b.Day, Account: b.Account, Number: b.Number, Customer: b.Customer,
		Amount: b.Amount.String(), Net: b.Net.String(), At: time.UnixMicro(b.AtUS).UTC()}
}

// prvTxn turns a payment's id into the positive 63-bit integer that agents expect. A counter would make all of an
// agent's payments wait for one row. It must never change for the same id.
func prvTxn(payment string) string {
	sum := sha256.Sum256([]byte(payment))
	return strconv.FormatUint(binary.BigEndian.Uint64(sum[:])>>1|1, 10)
}

// netSQL is what stands of the agent's payment g, whose row in payments is p.
const netSQL = `(p.amount + g.added - coalesce((SELECT sum(c.amount) FROM published.claims AS c WHERE c.bucket = p.bucket AND c.payment = p.id), 0))::INT8`

func readPayments(ctx context.Context, tx store.Tx, where string, args ...any) ([]booked, error) {
	return db.Rows[booked](ctx, tx, "read an agent's payments", `SELECT g.payment, g.txn_id, g.day, g.payer, p.account, p.amount, p.at_us,
		coalesce(a.number::TEXT, '') AS number, a.customer, `+netSQL+` AS net
		FROM agent_payments AS g JOIN published.payments AS p ON p.id = g.payment JOIN published.accounts AS a ON a.id = p.account WHERE `+where, args...)
}

// findPayments returns the payments with these numbers, of any day.
func findPayments(ctx context.Context, tx store.Tx, agent string, txnIDs ...string) ([]booked, error) {
	return readPayments(ctx, tx, `p.key = ANY($1::TEXT[])`, db.Column(txnIDs, func(id string) string { return intake.Key(channel(agent), id) }))
}

func (s *service) receive(
	ctx context.Context, tx store.Tx, a *agent, id, account, day string, amount money.Amount,
) (string, error) {
	got, err := s.intake.ReceiveTx(ctx, tx, intake.Payment{Channel: channel(a.ID), ID: id, Account: account, Amount: amount,
		Currency: a.Settings.Currency, Method: method, Reference: a.ID + " " + id, Received: day})
	if err != nil {
		return "", err
	}
	return got[0].ID, nil
}

// book credits a new payment to an account, and returns its id.
func (s *service) book(ctx context.Context, tx store.Tx, a *agent, l osmp.Line, account string) (string, error) {
	payment, err := s.receive(ctx, tx, a, l.TxnID, account, l.Day, l.Sum)
	if err != nil {
		return "", err
	}
	payer, err := s.payerHash(payment, l.Account)
	if err != nil {
		return "", err
	}
	_, err = db.Exec(ctx, tx, "store an agent's payment", `INSERT INTO agent_payments (payment, agent, day, txn_id, payer) VALUES ($1, $2, $3, $4, $5)`,
		payment, a.ID, l.Day, l.TxnID, payer)
	return payment, err
}

func checkDay(day string) error {
	if _, err := time.Parse(time.DateOnly, day); err != nil && day != "" {
		return fault.Bad("day", day, "this is not a day", "write it as 2027-02-01")
	}
	return nil
}

type paymentsRequest struct {
	ID    string `json:"-" path:"id"`
	Day   string `doc:"Only those of this day's registry." query:"day"`
	TxnID string `doc:"Only the one with this number." query:"txn_id"`
	api.Page
}

func listPayments(ctx context.Context, tx store.Tx, _ *api.Call, in paymentsRequest) (out api.List[Payment], err error) {
	day, txn := "~", ""
	if err := db.ParseCursor(in.After, &day, &txn); err != nil {
		return out, err
	}
	if err := checkDay(in.Day); err != nil {
		return out, err
	}
	if _, err := loadAgent(ctx, tx, in.ID); err != nil {
		return out, err
	}
	const page = `g.agent = $1 AND (g.day, g.txn_id) < ($2, $3) ORDER BY g.day DESC, g.txn_id DESC LIMIT $4`
	var rows []booked
	switch id, ok := osmp.TxnID(in.TxnID); {
	case ok:
		rows, err = findPayments(ctx, tx, in.ID, id)
	case in.TxnID != "":
		err = fault.Bad("txn_id", in.TxnID, "this is not a payment's number", "give 1 to 20 digits")
	case in.Day != "":
		rows, err = readPayments(ctx, tx, `g.day = $5 AND `+page, in.ID, day, txn, in.Limit+1, in.Day)
	default:
		rows, err = readPayments(ctx, tx, page, in.ID, day, txn, in.Limit+1)
	}
	return api.ListOf(db.Column(rows, booked.view), in.Limit, func(p Payment) string { return db.Cursor(p.Day, p.TxnID) }), err
}
