package testkit

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

// User is a staff user, and a client with their API token.
type User struct {
	*Client
	Principal access.Principal
	Token     string
}

// User creates a staff user with a role and an API token. Without regions, the user has all.
func (c *Centre) User(login string, role access.Role, regions ...string) User {
	c.t.Helper()
	token := "the-token-of-the-user-" + login
	users := c.Env.Core.Access
	p, err := store.Run(c.t.Context(), c.Env.DB, "create a user", func(ctx context.Context, tx store.Tx) (access.Principal, error) {
		_, o, err := users.CreateUserTx(ctx, tx, access.NewUser{Login: login, Role: role, Regions: regions, TokenHash: access.HashToken(token)})
		if err != nil {
			return access.Principal{}, err
		}
		return users.PrincipalByIDTx(ctx, tx, o.ID)
	})
	Must(c.t, err)
	return User{Client: NewClient(c.t, c.URL, token), Principal: p, Token: token}
}
