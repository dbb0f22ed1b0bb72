package analytics

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/settings"
	"meridian/central/office/kit/tz"
)

// prepareTimeout limits an attempt to prepare the schema, and is the pause before the next.
const prepareTimeout = 30 * time.Second

// schemaState is what the servers have prepared.
type schemaState struct {
	Zone    string   `json:"Zone"`    // analytics.installation reads it
	Granted []string `json:"Granted"` // the views that were granted to the logins; a later REVOKE is therefore not undone
}

func stateRow() settings.Row {
	return settings.Row{Table: "analytics_state", Column: "value", Key: settings.Key{"name": "schema"}}
}

// prepareSchema does what migrations cannot: it stores the zone, grants new views and sets the comments. After a
// failure the server starts all the same, and tries again in the background.
func (s service) prepareSchema() {
	prepared := func(ctx context.Context) bool {
		err := s.prepare(ctx)
		if err != nil {
			s.Log.Warn("the schema analytics cannot be prepared yet", "error", err)
		}
		return err == nil
	}
	if prepared(context.Background()) {
		return
	}
	s.Run(func(ctx context.Context) {
		for loop.Sleep(ctx, prepareTimeout) {
			if prepared(ctx) {
				return
			}
		}
	})
}

func (s service) prepare(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, prepareTimeout)
	defer cancel()
	const op = "analytics.prepare"
	state, err := store.Read(ctx, s.DB, op, func(ctx context.Context, tx store.Tx) (schemaState, error) {
		return settings.Load(ctx, tx, stateRow(), schemaState{})
	})
	if err != nil {
		return err
	}
	granted, grantErr := s.grantNewViews(ctx, state.Granted)
	state = schemaState{Zone: tz.Of(s.Installation).String(), Granted: append(state.Granted, granted...)}
	save := func(ctx context.Context, tx store.Tx) error { return settings.Save(ctx, tx, stateRow(), state) }
	return errors.Join(grantErr, s.DB.Do(ctx, op, save), s.DB.Do(ctx, op, setComments))
}

// grantNewViews lets the existing logins read the views that an upgrade has added, and returns those views.
func (s service) grantNewViews(ctx context.Context, granted []string) (added []string, _ error) {
	original := strings.Fields("balances charges customers invoices payments sessions subscriptions")
	for _, v := range views() {
		if !slices.Contains(original, v.name) && !slices.Contains(granted, v.name) {
			added = append(added, v.name)
		}
	}
	if len(added) == 0 {
		return nil, nil
	}
	users, err := store.Read(ctx, s.DB, "analytics.logins", listUsers)
	if err != nil {
		return nil, err
	}
	grants := db.Column(users, func(user string) string {
		return `GRANT SELECT ON analytics.` + strings.Join(added, ", analytics.") + ` TO ` + user
	})
	if err := runEach(ctx, s.DB, grants...); err != nil {
		return nil, err
	}
	return added, nil
}

// listUsers returns the logins' users. Roles belong to the whole server, so a name alone may be another centre's.
func listUsers(ctx context.Context, tx store.Tx) ([]string, error) {
	return db.Values[string](ctx, tx, "list the logins", `SELECT quote_ident(rolname::TEXT) FROM pg_catalog.pg_roles
		WHERE strpos(rolname::TEXT, $1::TEXT) = 1 AND has_schema_privilege(oid, 'analytics', 'USAGE')`, loginPrefix)
}

// setComments writes the comments that differ from the declaration. CockroachDB has none on views.
func setComments(ctx context.Context, tx store.Tx) error {
	server, err := db.Value[string](ctx, tx, "read the server's version", `SELECT version()`)
	if err != nil {
		return err
	}
	if strings.Contains(server, "CockroachDB") {
		return nil
	}
	stored, err := db.Rows[struct{ Relation, Name, About string }](ctx, tx, "read the comments", `
		WITH v AS (SELECT oid, relname FROM pg_catalog.pg_class WHERE relnamespace = 'analytics'::REGNAMESPACE)
		SELECT relname::TEXT AS relation, '' AS name, coalesce(obj_description(oid, 'pg_class'), '') AS about FROM v
		UNION ALL SELECT v.relname::TEXT, a.attname::TEXT, coalesce(col_description(v.oid, a.attnum), '')
		FROM v JOIN pg_catalog.pg_attribute AS a ON a.attrelid = v.oid`)
	if err != nil {
		return err
	}
	declared := map[string]view{}
	for _, v := range views() {
		declared[v.name] = v
	}
	var script strings.Builder
	for _, found := range stored {
		v, known := declared[found.Relation]
		object, text := "VIEW analytics."+v.name, v.about
		if found.Name != "" {
			object, text = "COLUMN analytics."+v.name+"."+found.Name, v.comment(found.Name)
		}
		if known && text != "" && text != found.About {
			fmt.Fprintf(&script, "COMMENT ON %s IS %s;\n", object, literal(text))
		}
	}
	if script.Len() == 0 {
		return nil
	}
	_, err = db.Exec(ctx, tx, "comment on the views", script.String())
	return err
}

func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
