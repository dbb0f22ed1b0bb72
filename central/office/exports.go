package office

import (
	"context"
	"encoding/json"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
)

// auditExports records each list that the console hands over as a file, and counts customers' data
// against the user's limit.
func auditExports(env *feature.Env) {
	env.Console.BeforeExport = func(r *console.Request, e console.Export) error {
		after, err := json.Marshal(e)
		if err != nil {
			return err
		}
		return env.DB.Do(r.Context, "console.export", func(ctx context.Context, tx store.Tx) error {
			if e.Personal {
				if err := env.Disclose(ctx, tx, r.User, r.From(), feature.Export, e.Rows); err != nil {
					return err
				}
			}
			return env.Core.Access.Record(ctx, tx, access.Audit{
				Operator: r.User.Login, From: r.From(), Action: "export", Object: e.Page, Before: []byte("null"),
				After: after,
			})
		})
	}
}
