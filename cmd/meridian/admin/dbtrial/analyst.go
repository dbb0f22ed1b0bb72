package dbtrial

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/cockroach"
	"meridian/central/office/insight/analytics"
)

// followerLag is more than the age of what a BI login reads on CockroachDB. Until then it may not see its own grants.
const followerLag = 10 * time.Second

var aboutRoles = regexp.MustCompile(`(?i)role|createlogin`)

// readAsAnalyst creates a BI login, and reads every view with it.
func (t *trial) readAsAnalyst(ctx context.Context) (string, error) {
	login, err := t.createLogin(ctx)
	if err != nil {
		return "", err
	}
	if t.scratch.cockroach {
		select {
		case <-ctx.Done():
		case <-time.After(followerLag):
		}
	}
	var views []string
	err = connected(ctx, loginConfig(t.scratch.own, login), func(c *pgx.Conn) (err error) {
		views, err = t.readViews(ctx, c)
		return err
	})
	return fmt.Sprintf("it reads %d views, and not the centre's tables", len(views)), err
}

func (t *trial) createLogin(ctx context.Context) (analytics.Login, error) {
	db, err := cockroach.Open(ctx, t.scratch.url, cockroach.DefaultConfig())
	if err != nil {
		return analytics.Login{}, err
	}
	defer db.Close()
	// If it were interrupted, the server could create the role after the clean-up.
	whole, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTimeout)
	defer cancel()
	login, err := analytics.CreateLogin(whole, db, t.scratch.name, time.Minute)
	if sqlState(err) != codePrivilege || !aboutRoles.MatchString(serverError(err).Error()) {
		return login, err
	}
	privilege := "CREATEROLE"
	if t.scratch.cockroach {
		privilege += " CREATELOGIN"
	}
	return login, t.scratch.lacks(privilege, serverError(err))
}

// loginConfig is config for a BI login, without the user's own client certificate.
func loginConfig(config *pgx.ConnConfig, login analytics.Login) *pgx.ConnConfig {
	c := config.Copy()
	c.User, c.Password, c.RuntimeParams, c.ValidateConnect = login.User, login.Password, map[string]string{}, nil
	if c.TLSConfig != nil {
		c.TLSConfig.Certificates = nil
	}
	for _, fallback := range c.Fallbacks {
		if fallback.TLSConfig != nil {
			fallback.TLSConfig.Certificates = nil
		}
	}
	return c
}

func (t *trial) readViews(ctx context.Context, c *pgx.Conn) (views []string, failures error) {
	const list = `SELECT viewname::TEXT FROM pg_catalog.pg_views WHERE schemaname = 'analytics' ORDER BY 1`
	rows, _ := c.Query(ctx, list) // CollectRows returns its error
	views, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if t.refusals.add(list, err); err != nil {
		return nil, err
	}
	if len(views) == 0 {
		return nil, errors.New("the login finds no view in the schema analytics")
	}
	for _, view := range views {
		read := `TABLE ` + pgx.Identifier{"analytics", view}.Sanitize()
		if _, err := c.Exec(ctx, read); err != nil {
			t.refusals.add(read, err)
			failures = errors.Join(failures, fmt.Errorf("read %s: %w", view, err))
		}
	}
	_, err = c.Exec(ctx, `TABLE public.payments`)
	switch {
	case err == nil:
		err = errors.New("the login can read the centre's tables: revoke the default privileges that allow it")
	case sqlState(err) == codePrivilege:
		err = nil
	}
	return views, errors.Join(failures, err)
}
