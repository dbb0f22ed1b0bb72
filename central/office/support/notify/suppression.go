package notify

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/send/mail"
)

var errSuppressed = fmt.Errorf("%w: the address has bounced", mail.ErrBadAddress)

// addressHash is the key of a suppression. It belongs to the address, so a corrected address has none.
func (s *Service) addressHash(address string) (string, error) {
	sum, err := s.env.DataKey.Sum("bounced address", []byte(strings.ToLower(address)))
	return hex.EncodeToString(sum), err
}

// suppress stops e-mail to an address, unless staff have lifted its suppression since the failed message was sent.
// It stores nothing about an address that no customer has, because no erasure would find that.
func (s *Service) suppress(ctx context.Context, tx store.Tx, address string, sent time.Time) error {
	owners, err := s.customers.ByEmail(ctx, tx, address)
	if err != nil || len(owners) == 0 {
		return err
	}
	hash, err := s.addressHash(address)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "suppress an address", `INSERT INTO notification_bounces AS b (address, customer, bounced_at)
		VALUES ($1, $2, $3) ON CONFLICT (address) DO UPDATE
		SET customer = excluded.customer, bounced_at = excluded.bounced_at, lifted_at = NULL WHERE b.lifted_at <= $4`,
		hash, owners[0], s.env.Now(), sent)
	return err
}

// suppressedSince returns, for those of the addresses that are suppressed, when they bounced.
func (s *Service) suppressedSince(ctx context.Context, tx store.Tx, addresses ...string) (map[string]*time.Time, error) {
	if len(addresses) == 0 {
		return nil, nil
	}
	hashes := make([]string, len(addresses))
	for i, address := range addresses {
		var err error
		if hashes[i], err = s.addressHash(address); err != nil {
			return nil, err
		}
	}
	rows, err := db.Rows[struct {
		Place     int
		BouncedAt time.Time
	}](ctx, tx, "read suppressions", `SELECT t.place, b.bounced_at FROM unnest($1::TEXT[]) WITH ORDINALITY AS t (address, place)
		JOIN notification_bounces AS b ON b.address = t.address WHERE b.lifted_at IS NULL`, hashes)
	out := map[string]*time.Time{}
	for _, r := range rows {
		out[addresses[r.Place-1]] = new(r.BouncedAt.UTC())
	}
	return out, err
}

// failSuppressed gives an outcome to the e-mails whose address is suppressed.
func (s *Service) failSuppressed(ctx context.Context, tx store.Tx, list []*delivery) error {
	var open []*delivery
	var addresses []string
	for _, d := range list {
		if d.Channel != Email || d.outcome.state != "" || d.unreadable != nil {
			continue
		}
		var l letter
		if d.pinned() {
			d.unreadable = s.unsealTx(ctx, tx, &d.row, &l)
		}
		if d.unreadable == nil && s.addressLetter(&d.row, d.to, &l) == nil {
			open, addresses = append(open, d), append(addresses, l.to)
		}
	}
	since, err := s.suppressedSince(ctx, tx, addresses...)
	for i, d := range open {
		if since[addresses[i]] != nil {
			d.outcome = outcome{state: Failed, reason: Suppressed}
		}
	}
	return err
}

// liftSuppression keeps the row, so that late bounces of earlier messages do not suppress the address again.
func (s *Service) liftSuppression(
	ctx context.Context, tx store.Tx, c *api.Call, in customerRef,
) (out NotificationPreferences, err error) {
	c.Object = "customer/" + in.ID
	r, err := s.recipient(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	if r.Locked {
		return out, s.env.DataKey.Err()
	}
	for _, address := range r.Emails {
		hash, err := s.addressHash(address)
		if err != nil {
			return out, err
		}
		if _, err := db.Exec(ctx, tx, "lift a suppression", `UPDATE notification_bounces SET lifted_at = $2
			WHERE address = $1 AND lifted_at IS NULL`, hash, s.env.Now().Truncate(time.Second)); err != nil { // as in a receipt
			return out, err
		}
	}
	return s.preferences(ctx, tx, in.ID)
}

// exportedBounce lacks the address if the customer no longer has it, because only its hash is stored.
type exportedBounce struct {
	Address   string     `json:"address,omitempty"`
	BouncedAt time.Time  `json:"bounced_at"`
	LiftedAt  *time.Time `json:"lifted_at,omitempty"`
}

func (s *Service) exportBounces(ctx context.Context, tx store.Tx, r *recipient) ([]exportedBounce, error) {
	hashes, byHash := []string{}, map[string]string{}
	for _, address := range r.Emails {
		hash, err := s.addressHash(address)
		if err != nil {
			return nil, err
		}
		hashes, byHash[hash] = append(hashes, hash), address
	}
	rows, err := db.Rows[exportedBounce](ctx, tx, "export bounces", `SELECT address, bounced_at, lifted_at
		FROM notification_bounces WHERE customer = $1 OR address = ANY($2::TEXT[]) ORDER BY bounced_at`, r.ID, hashes)
	for i := range rows {
		rows[i].Address = byHash[rows[i].Address]
	}
	return rows, err
}
