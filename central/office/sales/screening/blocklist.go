package screening

import (
	"context"
	"encoding/hex"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/normal"
)

// phoneTail is how many last digits of a phone number are compared, so that country codes and trunk prefixes do not count.
const phoneTail = 9

const blockColumns = `id, kind, hint, reason, reference, added_at, added_by`

// Block is an entry of the blocklist. The value itself is not stored.
type Block struct {
	ID        string    `json:"id"`
	Kind      string    `enum:"document,phone,email" json:"kind"`
	Hint      string    `doc:"The masked value." json:"hint,omitempty" needs:"personal:read"`
	Reason    string    `json:"reason"`
	Reference string    `json:"reference,omitempty"`
	AddedAt   time.Time `json:"added_at"`
	AddedBy   string    `json:"added_by"`
}

// NewBlock is the request of POST /v1/blocklist.
type NewBlock struct {
	Kind      string `doc:"document also covers tax numbers." enum:"document,phone,email" json:"kind"`
	Value     string `json:"value" maxLength:"254"`
	Reason    string `enum:"fraud,debt,abuse,legal,other" json:"reason"`
	Reference string `doc:"Such as a case number. Leave personal data out." json:"reference,omitempty" maxLength:"100"`
}

// fold returns the form in which a value is compared, and its masked form. Both are empty for a malformed value.
func fold(kind, value string) (folded, hint string) {
	switch kind {
	case "phone":
		if phone, ok := normal.Phone(value); ok {
			digits := strings.TrimPrefix(phone, "+")
			return digits[max(len(digits)-phoneTail, 0):], normal.MaskPhone(phone)
		}
	case "email":
		if email, ok := normal.Email(value); ok {
			return strings.ToLower(email), normal.MaskEmail(email)
		}
	case "document":
		return normal.Code(value), normal.MaskCode(normal.Code(value))
	}
	return "", ""
}

func (s *Service) blockID(kind, folded string) (string, error) {
	sum, err := s.env.DataKey.Sum("blocklist", []byte(kind), []byte(folded))
	if err != nil {
		return "", err
	}
	return hex.EncodeToString(sum[:16]), nil
}

func (s *Service) blocksOf(ctx context.Context, tx store.Tx, p *records.Personal) ([]Block, error) {
	codes := []string{p.TaxNumber}
	if p.Document != nil {
		codes = append(codes, p.Document.Number)
	}
	var ids []string
	for kind, values := range map[string][]string{"document": codes, "phone": p.Phones, "email": p.Emails} {
		for _, value := range values {
			folded, _ := fold(kind, value)
			id, err := s.blockID(kind, folded)
			if err != nil {
				return nil, err
			}
			ids = append(ids, id)
		}
	}
	return db.Rows[Block](ctx, tx, "search the blocklist", `SELECT `+blockColumns+` FROM blocklist WHERE id = ANY($1::TEXT[]) ORDER BY kind, id`, ids)
}

// addBlock and removeBlock return no hint, because the response of a write is stored.
func (s *Service) addBlock(ctx context.Context, tx store.Tx, c *api.Call, in NewBlock) (Block, error) {
	folded, hint := fold(in.Kind, in.Value)
	if folded == "" {
		return Block{}, fault.Bad("value", "", "the value does not fit its kind", "write a whole document number, phone number or e-mail address")
	}
	id, err := s.blockID(in.Kind, folded)
	if err != nil {
		return Block{}, err
	}
	b := Block{ID: id, Kind: in.Kind, Reason: in.Reason, Reference: strings.TrimSpace(in.Reference), AddedAt: s.env.Now().UTC(), AddedBy: c.User.Login}
	c.Object = "blocklist/" + id
	n, err := db.Exec(ctx, tx, "add to the blocklist",
		`INSERT INTO blocklist (`+blockColumns+`) VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT (id) DO NOTHING`,
		id, b.Kind, hint, b.Reason, b.Reference, b.AddedAt, b.AddedBy)
	if err == nil && n == 0 {
		err = fault.New(fault.Exists, "value", "", "this value is blocked already", "to change its reason, remove it first")
	}
	return b, err
}

func removeBlock(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Block, error) {
	gone, err := db.Rows[Block](ctx, tx, "remove from the blocklist", `DELETE FROM blocklist WHERE id = $1
		RETURNING id, kind, reason, reference, added_at, added_by`, in.ID)
	if err != nil {
		return Block{}, err
	}
	if len(gone) == 0 {
		return Block{}, fault.Missing("id", in.ID, "the entry", "choose one from the list")
	}
	c.Object = "blocklist/" + in.ID
	return gone[0], nil
}

type blockFilter struct {
	api.Page
	Kind   string `enum:"document,phone,email" query:"kind"`
	Reason string `enum:"fraud,debt,abuse,legal,other" query:"reason"`
}

func listBlocks(ctx context.Context, tx store.Tx, _ *api.Call, in blockFilter) (api.List[Block], error) {
	where := db.Where{Args: []any{in.Limit + 1}}
	if err := where.After(in.After, `(added_at, id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return api.List[Block]{}, err
	}
	where.Filter(`kind = ?`, in.Kind)
	where.Filter(`reason = ?`, in.Reason)
	found, err := db.Rows[Block](ctx, tx, "list the blocklist", `SELECT `+blockColumns+` FROM blocklist
		WHERE `+where.SQL()+` ORDER BY added_at DESC, id DESC LIMIT $1`, where.Args...)
	return api.ListOf(found, in.Limit, func(b Block) string { return db.Cursor(b.AddedAt, b.ID) }), err
}
