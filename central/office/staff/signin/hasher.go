package signin

import "context"

// Passwords applies the staff's password rules and hashing to other users. Each value has its own queue, so that
// their sign-ins cannot keep staff out.
type Passwords struct{ turns hasher }

// NewPasswords returns a Passwords.
func NewPasswords() Passwords { return Passwords{make(hasher, maxHashing)} }

// Hash returns the hash of a new password, or a fault of field if the password is short or trivial.
func (p Passwords) Hash(ctx context.Context, field, password string) (string, error) {
	if err := checkNewPassword(field, password, ""); err != nil {
		return "", err
	}
	return p.turns.hash(ctx, password)
}

// Matches checks a password. It takes as long for an empty hash, which nothing matches.
func (p Passwords) Matches(ctx context.Context, hash, password string) (bool, error) {
	return p.turns.matches(ctx, hash, password)
}
