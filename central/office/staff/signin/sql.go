package signin

import (
	"context"
	"crypto/sha256"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/revocation"
)

// credentials is a row of staff_credentials.
type credentials struct {
	Password    string `json:"Password"`
	TOTPSeed    []byte `json:"TOTPSeed"`
	TOTPStep    int64  `json:"TOTPStep"`
	OIDCSubject string `json:"OIDCSubject"`
}

func (c credentials) twoStep() bool { return len(c.TOTPSeed) > 0 }

// loadCredentials returns zero credentials for a user without a row.
func loadCredentials(ctx context.Context, tx store.Tx, user string) (credentials, error) {
	rows, err := db.Rows[credentials](ctx, tx, "read credentials",
		`SELECT password, totp_seed, totp_step, oidc_subject FROM staff_credentials WHERE user_id = $1`, user)
	if len(rows) == 0 {
		return credentials{}, err
	}
	return rows[0], err
}

const revokedCredentials revocation.Kind = "password"

// changeCredentials stores credentials that replace others, so that a restore does not bring those back.
func (s *Service) changeCredentials(ctx context.Context, tx store.Tx, user string, c credentials) error {
	if err := saveCredentials(ctx, tx, user, c); err != nil {
		return err
	}
	return s.env.Revocations.Record(ctx, tx, revokedCredentials, user, c)
}

// EndPassword removes a user's password and second factor. It is for the admin to whom a restore gives a new token.
func EndPassword(ctx context.Context, tx store.Tx, user string) error {
	if err := revocation.Supersede(ctx, tx, revokedCredentials, user); err != nil {
		return err
	}
	return saveCredentials(ctx, tx, user, credentials{})
}

func saveCredentials(ctx context.Context, tx store.Tx, user string, c credentials) error {
	_, err := db.Exec(ctx, tx, "save credentials", `INSERT INTO staff_credentials (user_id, password, totp_seed, totp_step, oidc_subject)
		VALUES ($1, $2, $3, $4, $5) ON CONFLICT (user_id) DO UPDATE
		SET password = excluded.password, totp_seed = excluded.totp_seed, totp_step = excluded.totp_step, oidc_subject = excluded.oidc_subject`,
		user, c.Password, c.TOTPSeed, c.TOTPStep, c.OIDCSubject)
	return err
}

// linkedUsers returns the ids of the users who are linked to an account at the provider.
func linkedUsers(ctx context.Context, tx store.Tx) ([]string, error) {
	type row struct{ UserID string }
	rows, err := db.Rows[row](ctx, tx, "list linked users",
		`SELECT user_id FROM staff_credentials WHERE oidc_subject <> '' ORDER BY user_id`)
	return db.Column(rows, func(r row) string { return r.UserID }), err
}

// Kinds of ticket.
const (
	kindSession = "session"
	kindCode    = "code"   // the password was right, and the code is awaited
	kindDevice  = "device" // a browser in which the user has signed in
	kindLink    = "link"   // lets its holder set the password
)

func hashOf(secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

type ticket = corerows.Ticket

// findTicket returns the unexpired ticket of a secret, or store.ErrNotFound.
func findTicket(ctx context.Context, tx store.Tx, user, kind, secret string, now time.Time) (ticket, error) {
	return corerows.FindTicket(ctx, tx, user, kind, hashOf(secret), now)
}

// deleteAllTickets signs a user out everywhere, and voids their link and known devices.
func deleteAllTickets(ctx context.Context, tx store.Tx, user string) error {
	return corerows.DeleteTickets(ctx, tx, user, kindSession, kindCode, kindDevice, kindLink)
}
