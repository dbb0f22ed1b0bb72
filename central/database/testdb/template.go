package testdb

import (
	"context"
	"net/url"
	"strings"

	"meridian/central/database/cockroach"
)

// migrated creates a database with the centre's schema. On PostgreSQL it is a copy of a template, which is migrated
// once. CockroachDB has no templates, so there the database is empty and the test migrates it.
func (p *pool) migrated(ctx context.Context) (u used, err error) {
	srv, err := p.server()
	if err != nil {
		return u, err
	}
	source := "template0"
	if srv.prepared {
		source = preparedTemplate
	} else if !srv.cockroach {
		p.templateOnce.Do(func() { p.template, p.templateErr = p.makeTemplate(ctx) })
		if p.templateErr != nil {
			return u, p.templateErr
		}
		source = p.template.name()
	}
	u.url, u.drop, err = p.copyOf(ctx, source)
	return u, err
}

func (u used) name() string {
	address, _ := url.Parse(u.url) // withDatabase has written it
	return strings.TrimPrefix(address.Path, "/")
}

func (p *pool) makeTemplate(ctx context.Context) (u used, err error) {
	if u.url, u.drop, err = p.database(ctx); err != nil {
		return u, err
	}
	db, err := cockroach.Open(ctx, u.url, cockroach.DefaultConfig())
	if err != nil {
		return u, err
	}
	defer db.Close() // PostgreSQL copies no database that has a session
	return u, db.Migrate(ctx)
}
