package portal

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
)

// Purpose is what a one-time code allows.
type Purpose string

// Purposes.
const (
	ForTransfer   Purpose = "transfer"
	ForContacts   Purpose = "contacts"
	ForNewContact Purpose = "new_contact" // see NewContact

	forSignIn Purpose = "sign_in"
	forAccess Purpose = "access" // an agent hands it over
)

// Limits of codes. Those that a stranger can try are longer.
const (
	freshDigits, signInDigits, accessDigits = 6, 8, 12

	codeLife   = 10 * time.Minute
	accessLife = 24 * time.Hour
	maxTries   = 5
)

// Fresh is embedded in the request of a route with Op.Code.
type Fresh struct {
	Code string `doc:"The code that POST /my/api/codes sent for this purpose." json:"code" maxLength:"40"`
}

// NewContact is embedded in the request of a write that must prove that the customer holds a new contact.
type NewContact struct {
	Contact     string `doc:"A phone number or e-mail address." json:"contact" maxLength:"254"`
	ContactCode string `doc:"The code that POST /my/api/codes sent to it." json:"contact_code" maxLength:"40"`
}

type (
	withCode    interface{ freshCode() string }
	withContact interface{ newContact() NewContact }
)

func (f Fresh) freshCode() string           { return f.Code }
func (n NewContact) newContact() NewContact { return n }

// proof is a code as somebody typed it. contact is set for ForNewContact.
type proof struct {
	purpose              Purpose
	field, code, contact string
}

func proofsOf(purpose Purpose, request any) (out []proof) {
	if r, ok := request.(withCode); ok {
		out = append(out, proof{purpose: purpose, field: "code", code: r.freshCode()})
	}
	if r, ok := request.(withContact); ok {
		n := r.newContact()
		out = append(out, proof{purpose: ForNewContact, field: "contact_code", code: n.ContactCode, contact: contactOf(n.Contact).address})
	}
	return out
}

func errWrongCode(field string) error {
	return fault.Bad(field, "", "the code is wrong or no longer valid", "check it, or go back and ask for a new one")
}

func (p *Portal) hashCode(customer string, x proof) ([]byte, error) {
	digits, _ := normal.Digits(x.code)
	return p.env.DataKey.Sum("portal code", []byte(customer), []byte(x.purpose), []byte(strings.ToLower(x.contact)), []byte(digits))
}

// issueCode returns a new code, which replaces the customer's earlier one for the purpose.
func (p *Portal) issueCode(ctx context.Context, tx store.Tx, customer string, x proof) (string, error) {
	digits, life := freshDigits, codeLife
	switch x.purpose {
	case forSignIn:
		digits = signInDigits
	case forAccess:
		digits, life = accessDigits, accessLife
	default:
	}
	n, err := rand.Int(rand.Reader, big.NewInt(1e18))
	if err != nil {
		return "", fmt.Errorf("draw a code: %w", err)
	}
	x.code = fmt.Sprintf("%018d", n)[:digits]
	hash, err := p.hashCode(customer, x)
	if err != nil {
		return "", err
	}
	_, err = db.Exec(ctx, tx, "store a code", `INSERT INTO portal_codes (customer, purpose, hash, tries, claim, ends_at) VALUES ($1, $2, $3, 0, '', $4)
		ON CONFLICT (customer, purpose) DO UPDATE SET hash = excluded.hash, tries = 0, claim = '', ends_at = excluded.ends_at`,
		customer, string(x.purpose), hash, p.env.Wall().Add(life))
	return x.code, err
}

// claimCode reports whether a code is right, and then reserves it for one claim. It counts a wrong try, so commit tx
// before refusing.
func (p *Portal) claimCode(ctx context.Context, tx store.Tx, customer string, x proof, claim string) (bool, error) {
	hash, err := p.hashCode(customer, x)
	if err != nil {
		return false, err
	}
	const which = ` WHERE customer = $1 AND purpose = $2`
	stored, err := db.Value[[]byte](ctx, tx, "read a code",
		`SELECT hash FROM portal_codes`+which+` AND claim IN ('', $3) AND tries < $4 AND ends_at > $5 FOR UPDATE`,
		customer, string(x.purpose), claim, maxTries, p.env.Wall())
	switch {
	case errors.Is(err, store.ErrNotFound):
		return false, nil
	case err != nil:
		return false, err
	case !hmac.Equal(stored, hash):
		_, err = db.Exec(ctx, tx, "count a wrong code", `UPDATE portal_codes SET tries = tries + 1`+which, customer, string(x.purpose))
		return false, err
	}
	_, err = db.Exec(ctx, tx, "claim a code", `UPDATE portal_codes SET claim = $3`+which, customer, string(x.purpose), claim)
	return err == nil, err
}
