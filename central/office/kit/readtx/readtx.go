// Package readtx registers GET routes that run in one read transaction.
// Their handlers have the same signature as those of api.Post.
package readtx

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
)

// Get registers a GET route that reads from env.DB.
func Get[In, Out any](env *feature.Env, op api.Op, fn api.Writer[In, Out]) {
	api.Get(env.API, op, Wrap(env.DB, op.ID, fn))
}

// Report registers a GET route that reads many rows, from env.Reports.
func Report[In, Out any](env *feature.Env, op api.Op, fn api.Writer[In, Out]) {
	api.Get(env.API, op, Wrap(env.Reports, op.ID, fn))
}

// Wrap runs a handler in a read transaction. It is for other kinds of routes, such as api.Query and portal.Get.
func Wrap[Call, In, Out any](
	db store.Runner, name string, fn func(context.Context, store.Tx, Call, In) (Out, error),
) func(context.Context, Call, In) (Out, error) {
	return func(ctx context.Context, c Call, in In) (Out, error) {
		var out, zero Out // store.Read would do the same, and be compiled again for each route
		err := db.View(ctx, name, func(ctx context.Context, tx store.Tx) (err error) {
			out, err = fn(ctx, tx, c, in)
			return err
		})
		if err != nil {
			return zero, err
		}
		return out, nil
	}
}

// Plain makes a handler of a function that needs neither the caller nor a request.
func Plain[Out any](fn func(context.Context, store.Tx) (Out, error)) api.Writer[struct{}, Out] {
	return func(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (Out, error) { return fn(ctx, tx) }
}
