package console

import (
	"net/http"

	"meridian/internal/pure/region/pool"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
)

func poolsPage(r *request) error {
	var list struct{ Pools []pool.Use }
	if err := r.get("/v1/pools", &list); err != nil {
		return err
	}
	columns := []web.Column[pool.Use]{
		{Title: web.T(r.ctx, "Pool"), Cell: func(u pool.Use) web.Cell { return web.ID(u.Pool) }},
		{Title: web.T(r.ctx, "Kind"), Cell: func(u pool.Use) web.Cell { return web.Text(nocwords.PoolFamily(r.ctx, u.Family)) }},
		{Title: web.T(r.ctx, "In use"), Cell: func(u pool.Use) web.Cell { return nocwords.PoolUse(r.ctx, u.Used, u.Size, u.Alarm) }},
	}
	return r.render(http.StatusOK, web.T(r.ctx, "Address pools"), poolsView(columns, list.Pools))
}
