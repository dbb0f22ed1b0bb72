// Package imports loads subscribers from another billing system: customers, accounts,
// subscriptions and opening balances, one batch in one transaction.
//
// A batch is checked in memory against a fixed number of set-based reads and is written with one
// INSERT for each table. A bad row is reported and does not stop the others. The login identifies
// a row, so a row that is already stored is skipped and any import can be repeated.
//
// The package owns no table and reads no file.
package imports

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/payments"
	"meridian/internal/pure/money"
)

// MaxRows is the size limit of a batch. A subscriber is 12 database rows, and CockroachDB wants
// a transaction to stay below 5 000 rows and 1 MiB.
const MaxRows = 400

// Row is one subscription with its account and customer. The first four fields and Region are
// required. Rows with the same AccountID share an account, and rows with the same CustomerID a customer.
type Row struct {
	// A row that lacks one of these gets an error of its own, so the API must not refuse the whole batch.
	Name     string `json:"name"     required:"false"`
	Login    string `json:"login"    required:"false"`
	Password string `json:"password" required:"false"`
	Offering string `json:"offering" required:"false"`
	Region   string `json:"region"   required:"false"`

	Balance        string `json:"balance,omitempty"`  // decimal; negative is a debt
	DueDate        string `json:"due_date,omitempty"` // of a debt: 2027-01-31; default: the day of the import
	Currency       string `json:"currency,omitempty"` // default: the offering's
	CustomerID     string `json:"customer_id,omitempty"`
	AccountID      string `json:"account_id,omitempty"`
	SubscriptionID string `json:"subscription_id,omitempty"`
	Kind           string `json:"kind,omitempty"` // individual (default) or company
	Segment        string `json:"segment,omitempty"`
	Channel        string `json:"channel,omitempty"`
	IPAddress      string `json:"ip_address,omitempty"`
	Since          string `json:"since,omitempty"`    // RFC 3339
	Birthday       string `json:"birthday,omitempty"` // month and day: 12-31
	Phone          string `json:"phone,omitempty"`    // commas or semicolons separate several
	Email          string `json:"email,omitempty"`
	IMSI           string `json:"imsi,omitempty"`
	MSISDN         string `json:"msisdn,omitempty"` // with the country's code

	PaidUntil string `json:"paid_until,omitempty"` // the last day that the old system has charged: 2027-01-31
	Status    string `json:"status,omitempty"`     // active (default), suspended or blocked

	Fields *map[string]string `json:"fields,omitempty"` // the operator's own, by key; a pointer keeps Row comparable
}

// DebtPart is a part of an opening debt that has a due date in the old system.
type DebtPart struct {
	Amount  money.Amount
	Due     time.Time // its calendar day counts
	Invoice string    // the number of the old invoice; may be empty
}

// Result says what became of a batch. Row numbers count from 0.
type Result struct {
	Imported  []Imported `json:"imported"`
	Unchanged int        `json:"unchanged"` // rows that were already stored with the same data
	Errors    []RowError `json:"errors"`    // in row order; a row may have several
	Totals    []Total    `json:"totals"`    // opening balances of the imported rows

	Blocked int `json:"blocked,omitempty"` // imported rows that start barred
	// AssumedPaid counts the imported rows without paid_until whose running period counts as paid.
	AssumedPaid int `json:"assumed_paid,omitempty"`
	// FirstFeesBy is the latest day on which the first fee of such a row is due: 2027-01-31.
	FirstFeesBy string `json:"first_fees_by,omitempty"`
}

// Imported names what a row became. A dry run leaves the ids empty.
type Imported struct {
	Row          int    `json:"row"`
	Customer     string `json:"customer,omitempty"`
	Account      string `json:"account,omitempty"`
	Subscription string `json:"subscription,omitempty"`
}

// RowError is one reason why a row was refused. It never repeats the rejected value: results are
// stored and audited, and in a file with mixed-up columns any value can be a password.
type RowError struct {
	Row     int    `json:"row"`
	Field   string `json:"field"`
	Message string `json:"message"`
	Remedy  string `json:"remedy"`
}

// Total sums the opening balances in one currency. Both amounts are decimals, zero or positive.
type Total struct {
	Currency money.Currency `json:"currency"`
	Credit   string         `json:"credit"`
	Debt     string         `json:"debt"`
}

// Store has the queries that only an import needs. Results are in no particular order.
type Store interface {
	// SubscriptionsByLogin returns the subscriptions that have these logins.
	SubscriptionsByLogin(ctx context.Context, logins []string) ([]accounts.Subscription, error)
	// Claims returns the claims that have these ids.
	Claims(ctx context.Context, ids []string) ([]buckets.Claim, error)
	// InsertClaims adds claims, or fails with store.ErrExists.
	InsertClaims(ctx context.Context, claims []buckets.Claim) error
	// OfferingIDs returns the first ids of published offerings, sorted.
	OfferingIDs(ctx context.Context, limit int) ([]string, error)
}

// Opener opens what was sealed for a region.
type Opener interface {
	Open(region string, sealed, additional []byte) ([]byte, error)
}

// Deps are what the service works with. Catalog, regions, feed and the stores of accounts and
// buckets are those of Accounts.
type Deps struct {
	Stores   func(store.Tx) Store
	Payments func(store.Tx) payments.Store
	Accounts *accounts.Service
	Books    payments.Books
	Opener   Opener
	Now      func() time.Time
	NewID    func() string
	Base     Base // may be nil
	// SIMs begins the SIMs of one transaction. It may be nil.
	SIMs func(tx store.Tx) SIMBatch
	// OpenDebts may be nil. It takes the accounts whose opening debts have just been stored, each with its dated parts.
	OpenDebts func(ctx context.Context, tx store.Tx, parts map[string][]DebtPart) error
}

// Service imports subscribers.
type Service struct{ Deps }

// New builds the service.
func New(d Deps) *Service { return &Service{Deps: d} }

// ImportTx stores the good rows of a batch and reports the bad ones.
func (s *Service) ImportTx(ctx context.Context, tx store.Tx, rows []Row) (Result, error) {
	result, records, err := s.PrepareTx(ctx, tx, rows)
	if err != nil {
		return Result{}, err
	}
	if err := s.write(ctx, tx, records); err != nil {
		return Result{}, err
	}
	if err := s.AddContactsTx(ctx, tx, records.Contacts); err != nil {
		return Result{}, err
	}
	if records.sims != nil {
		if err := records.sims.Write(ctx); err != nil {
			return Result{}, err
		}
	}
	return result, s.AddFieldsTx(ctx, tx, records.fields)
}

// CheckTx reports what ImportTx would do. It only reads.
func (s *Service) CheckTx(ctx context.Context, tx store.Tx, rows []Row) (Result, error) {
	result, _, err := s.PrepareTx(ctx, tx, rows)
	for i := range result.Imported {
		result.Imported[i] = Imported{Row: result.Imported[i].Row}
	}
	return result, err
}

// PrepareTx checks a batch and builds the records of its good rows. It only reads.
func (s *Service) PrepareTx(ctx context.Context, tx store.Tx, rows []Row) (Result, *Records, error) {
	if len(rows) == 0 {
		return Result{}, nil, fault.Bad("rows", "", "the batch is empty", "send at least one row")
	}
	if len(rows) > MaxRows {
		return Result{}, nil, fault.New(fault.TooLarge, "rows", fmt.Sprint(len(rows)), "the batch has too many rows",
			fmt.Sprintf("send at most %d in one request", MaxRows))
	}
	b := s.newBatch(tx)
	if err := b.load(ctx, rows); err != nil {
		return Result{}, nil, err
	}
	for i, row := range rows { // a copy, which add may change
		if err := b.add(ctx, i, &row); err != nil {
			return Result{}, nil, err
		}
	}
	if err := b.finish(); err != nil {
		return Result{}, nil, err
	}
	return b.result, &b.records, nil
}

// Opening is the balance that an account was imported with.
type Opening struct {
	Balance money.Amount // negative for a debt
	Unpaid  money.Amount // the part of a debt that payments have not cleared yet
}

// OpeningsTx returns the opening balances of those accounts that have one, by account.
func (s *Service) OpeningsTx(ctx context.Context, tx store.Tx, ids []string) (map[string]Opening, error) {
	keys, claimIDs := make([]string, len(ids)), make([]string, len(ids))
	for i, id := range ids {
		keys[i], claimIDs[i] = payments.OpeningKey(id), buckets.OpeningDebtID(id)
	}
	credits, err := s.Payments(tx).ByKeys(ctx, keys)
	if err != nil {
		return nil, fmt.Errorf("read opening balances: %w", err)
	}
	debts, err := s.Stores(tx).Claims(ctx, claimIDs)
	if err != nil {
		return nil, fmt.Errorf("read opening debts: %w", err)
	}
	out := make(map[string]Opening, len(credits)+len(debts))
	for i := range credits {
		out[credits[i].Account] = Opening{Balance: credits[i].Amount}
	}
	for i := range debts {
		out[debts[i].Account] = Opening{Balance: -money.Amount(debts[i].Amount), Unpaid: money.Amount(debts[i].Open())}
	}
	return out, nil
}
