package access

import (
	"context"
	"slices"
)

// This file says in whose name a transaction works, and lets any code in it ask for a second person's approval.

// Authors are the logins of the people who answer for some work. Work that follows from settings has none.
type Authors struct {
	Author   string
	Approver string
}

type authorsKey struct{}

// WithAuthors returns a context for work that is done for someone other than the request's user, or after their request.
func WithAuthors(ctx context.Context, names Authors) context.Context {
	return context.WithValue(ctx, authorsKey{}, names)
}

// AuthorsOf returns the names that WithAuthors has set, or else the request's user.
func AuthorsOf(ctx context.Context) Authors {
	if names, set := ctx.Value(authorsKey{}).(Authors); set {
		return names
	}
	user, _ := PrincipalFrom(ctx)
	return Authors{Author: user.Login}
}

// Ask is a reason for a second person.
type Ask struct {
	Why    string // the same for all requests that meet one rule
	Detail string // what this request would give
}

// Asks collects those of one attempt at a write.
type Asks []Ask

type asksKey struct{}

// CollectAsks returns a context in which AskApproval adds to the list. Its caller must not commit a write that has asked.
func CollectAsks(ctx context.Context) (context.Context, *Asks) {
	asks := &Asks{}
	return context.WithValue(ctx, asksKey{}, asks), asks
}

// AskApproval makes the current write wait for a second person. It does nothing in work that is approved already.
func AskApproval(ctx context.Context, ask Ask) {
	if asks, collecting := ctx.Value(asksKey{}).(*Asks); collecting && !slices.Contains(*asks, ask) {
		*asks = append(*asks, ask)
	}
}
