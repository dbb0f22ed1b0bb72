// Package author says in whose name a transaction works, and lets any code in it ask for a second person's approval.
package author

import (
	"context"
	"slices"

	"meridian/central/core/access"
)

// Names are the logins of the people who answer for some work. Work that follows from settings has none.
type Names struct {
	Author   string
	Approver string
}

type namesKey struct{}

// With returns a context for work that is done for someone other than the request's user, or after their request.
func With(ctx context.Context, names Names) context.Context {
	return context.WithValue(ctx, namesKey{}, names)
}

// Of returns the names that With has set, or else the request's user.
func Of(ctx context.Context) Names {
	if names, set := ctx.Value(namesKey{}).(Names); set {
		return names
	}
	user, _ := access.PrincipalFrom(ctx)
	return Names{Author: user.Login}
}

// Ask is a reason for a second person.
type Ask struct {
	Why    string // the same for all requests that meet one rule
	Detail string // what this request would give
}

// Asks collects those of one attempt at a write.
type Asks []Ask

type asksKey struct{}

// Collect returns a context in which AskApproval adds to the list. Its caller must not commit a write that has asked.
func Collect(ctx context.Context) (context.Context, *Asks) {
	asks := &Asks{}
	return context.WithValue(ctx, asksKey{}, asks), asks
}

// AskApproval makes the current write wait for a second person. It does nothing in work that is approved already.
func AskApproval(ctx context.Context, ask Ask) {
	if asks, collecting := ctx.Value(asksKey{}).(*Asks); collecting && !slices.Contains(*asks, ask) {
		*asks = append(*asks, ask)
	}
}
