package vouchers

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Batch is vouchers of one value that are printed together.
type Batch struct {
	Number      int64     `json:"number"`
	Name        string    `json:"name"`
	Amount      string    `doc:"The value of one voucher." json:"amount"`
	Currency    string    `json:"currency"`
	Size        int64     `json:"size"`
	Redeemed    int64     `doc:"How many of its vouchers were used." json:"redeemed"`
	Expires     string    `doc:"The last day on which a voucher can be redeemed." json:"expires"`
	State       string    `doc:"A new batch has no codes yet." enum:"new,active,expired,blocked" json:"state"`
	Region      string    `doc:"The region that redeems it, also while that is cut off." json:"region,omitempty"`
	CreatedBy   string    `json:"created_by"`
	CreatedAt   time.Time `json:"created_at"`
	IssuedBy    string    `doc:"Who received the codes." json:"issued_by,omitempty"`
	IssuedAt    time.Time `json:"issued_at,omitzero"`
	BlockReason string    `json:"block_reason,omitempty"`

	Hotspot *HotspotBatch `doc:"Present if its codes are logins." json:"hotspot,omitempty"`
}

func (s *service) readBatches(ctx context.Context, tx store.Tx, where string, args ...any) ([]Batch, error) {
	type row struct {
		Batch
		Value  money.Amount
		Issued *time.Time
	}
	rows, err := db.Rows[row](ctx, tx, "read voucher batches", `SELECT number, name, amount AS value, currency, size, expires, region, created_by, created_at,
			issued_by, issued_at AS issued, block_reason, (SELECT count(*) FROM vouchers WHERE batch = b.number AND payment <> '') AS redeemed
		FROM voucher_batches AS b WHERE `+where, args...)
	list := db.Column(rows, func(r row) Batch {
		r.Amount, r.CreatedAt = invoices.AmountText(r.Value, money.Currency(r.Currency)), r.CreatedAt.UTC()
		if r.State = s.state(r.BlockReason, r.Expires); r.Issued != nil {
			r.IssuedAt = r.Issued.UTC()
		} else if r.State == stateActive {
			r.State = stateNew
		}
		return r.Batch
	})
	if err != nil {
		return nil, err
	}
	return list, withHotspots(ctx, tx, list)
}

// state is that of an issued batch or an unused voucher.
func (s *service) state(blockReason, expires string) string {
	switch {
	case blockReason != "":
		return stateBlocked
	case expires < s.today():
		return stateExpired
	}
	return stateActive
}

type byNumber struct {
	Number int64 `json:"-" path:"number"`
}

func (s *service) getBatch(ctx context.Context, tx store.Tx, _ *api.Call, in byNumber) (Batch, error) {
	found, err := s.readBatches(ctx, tx, `number = $1`, in.Number)
	if err != nil {
		return Batch{}, err
	}
	if len(found) == 0 {
		return Batch{}, fault.Missing("number", strconv.FormatInt(in.Number, 10), "the batch",
			"choose one from the list of batches")
	}
	return found[0], nil
}

type batchFilter struct{ api.Page }

func (s *service) listBatches(ctx context.Context, tx store.Tx, _ *api.Call, in batchFilter) (api.List[Batch], error) {
	before := int64(math.MaxInt64)
	if err := db.ParseCursor(in.After, &before); err != nil {
		return api.List[Batch]{}, err
	}
	found, err := s.readBatches(ctx, tx, `number < $1 ORDER BY number DESC LIMIT $2`, before, in.Limit+1)
	return api.ListOf(found, in.Limit, func(b Batch) string { return db.Cursor(b.Number) }), err
}

// NewBatch is the request of POST /v1/voucher-batches.
type NewBatch struct {
	Name     string         `doc:"Printed on each voucher." json:"name" maxLength:"40"`
	Amount   string         `doc:"The value of one voucher." json:"amount"`
	Currency money.Currency `doc:"The default is the installation's." json:"currency,omitempty"`
	Size     int64          `doc:"The number of vouchers." json:"size" maximum:"5000" minimum:"1"`
	Expires  string         `doc:"The last day on which a voucher can be redeemed, such as 2027-12-31." json:"expires"`
	Region   string         `doc:"Binds the batch to a region, which then redeems it with or without the centre." json:"region,omitempty"`

	Hotspot *HotspotTerms `doc:"Makes the codes logins at the region's hotspots. The amount is then a card's price, with tax." json:"hotspot,omitempty"`
}

func (s *service) createBatch(ctx context.Context, tx store.Tx, c *api.Call, in NewBatch) (Batch, error) {
	name, currency := strings.Join(strings.Fields(in.Name), " "), cmp.Or(in.Currency, s.Installation.Currency)
	var problems fault.Collector
	problems.Need(name != "", "name", "", "the batch has no name", "give the text to print on each voucher")
	problems.Need(currency.Validate() == nil, "currency", string(currency), "the currency is not valid", "give a code such as EUR")
	value, err := money.Parse(in.Amount)
	problems.Need(err == nil && value > 0 && value <= tariff.MaxPrice && value%currency.MinorUnit() == 0,
		"amount", in.Amount, "this is not a valid value of a voucher", "write a number such as 25.00")
	_, err = time.Parse(time.DateOnly, in.Expires)
	problems.Need(err == nil && in.Expires >= s.today(), "expires", in.Expires,
		"the last day is not valid, or has passed", "give today or a later day, as YYYY-MM-DD")
	in.checkHotspot(&problems, value)
	if err := problems.Err(); err != nil {
		return Batch{}, err
	}
	if err := s.DataKey.Err(); err != nil {
		return Batch{}, err
	}
	if in.Region != "" {
		if _, err := s.Core.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
			return Batch{}, err
		}
	}
	number, err := s.nextBatchNumber(ctx, tx)
	if err != nil {
		return Batch{}, err
	}
	_, err = db.Exec(ctx, tx, "create a voucher batch", `INSERT INTO voucher_batches
		(number, name, amount, currency, size, expires, created_by, created_at, issued_by, block_reason, region)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, '', '', $9)`,
		number, name, int64(value), string(currency), in.Size, in.Expires, c.User.Login, s.Now(), in.Region)
	if err != nil {
		return Batch{}, err
	}
	if err := s.createHotspot(ctx, tx, number, &in); err != nil {
		return Batch{}, err
	}
	// The batch is counted here, and not when it is issued: an approval has no way to hand the codes to the sender.
	size := money.Amount(in.Size)
	api.Count(ctx, api.Value{Limit: access.PaymentsTake, Object: "vouchers", Amount: min(value, math.MaxInt64/size) * size, Currency: currency})
	return s.changedBatch(ctx, tx, c, number)
}

func (s *service) changedBatch(ctx context.Context, tx store.Tx, c *api.Call, number int64) (Batch, error) {
	c.Object = fmt.Sprint("voucher-batch/", number)
	return s.getBatch(ctx, tx, nil, byNumber{number})
}

// IssuedBatch is the response of POST /v1/voucher-batches/{number}/issue.
type IssuedBatch struct {
	Batch Batch  `json:"batch"`
	Cards []Card `doc:"Absent from a repeated response." json:"vouchers,omitempty"`
}

// Card is what is printed on one voucher.
type Card struct {
	Serial string `json:"serial"`
	Code   string `json:"code"`
}

func errIssued() error {
	return fault.New(fault.Conflict, "", "", "the codes were already issued, and cannot be shown again", "if they are lost, block the batch and create another")
}

func (s *service) issue(ctx context.Context, tx store.Tx, c *api.Call, in byNumber) (out IssuedBatch, _ error) {
	b, err := s.getBatch(ctx, tx, nil, in)
	switch {
	case err != nil:
		return out, err
	case !b.IssuedAt.IsZero():
		return out, errIssued()
	case b.State != stateNew:
		return out, fault.New(fault.Conflict, "", "", "the batch is blocked or has expired", "create another batch")
	}
	if _, err := db.Exec(ctx, tx, "issue a voucher batch", `UPDATE voucher_batches SET issued_by = $2, issued_at = $3
		WHERE number = $1`, b.Number, c.User.Login, s.Now()); err != nil {
		return out, err
	}
	hashes, positions := make([][]byte, b.Size), make([]int64, b.Size)
	for i := range b.Size {
		code := newCode(b.longCodes())
		if hashes[i], err = s.hash(code); err != nil {
			return out, err
		}
		positions[i] = i + 1
		out.Cards = append(out.Cards, Card{serialNumber(b.Number, i+1), code})
	}
	// A code that exists already breaks the primary key, and the API then runs the request again.
	if _, err := db.Exec(ctx, tx, "store vouchers", `INSERT INTO vouchers (code, batch, seq, payment, block_reason)
		SELECT code, $1::INT8, seq, '', '' FROM unnest($2::BYTEA[], $3::INT8[]) AS v (code, seq)`, b.Number, hashes, positions); err != nil {
		return out, err
	}
	if err := s.bind(ctx, tx, &b, out.Cards); err != nil {
		return out, err
	}
	out.Batch, err = s.changedBatch(ctx, tx, c, b.Number)
	c.Stored = IssuedBatch{Batch: out.Batch}
	return out, err
}

type batchBlock struct {
	Number int64  `json:"-" path:"number"`
	Reason string `json:"reason" maxLength:"200" minLength:"1"`
}

func (s *service) blockBatch(ctx context.Context, tx store.Tx, c *api.Call, in batchBlock) (Batch, error) {
	if _, err := db.Exec(ctx, tx, "block a voucher batch", `UPDATE voucher_batches SET block_reason = $2
		WHERE number = $1 AND block_reason = ''`, in.Number, in.Reason); err != nil {
		return Batch{}, err
	}
	b, err := s.changedBatch(ctx, tx, c, in.Number)
	if err != nil {
		return b, err
	}
	if b.Hotspot != nil {
		return b, s.blockUnusedCards(ctx, tx, &b)
	}
	return b, s.unbind(ctx, tx, b.Region, b.Number)
}
