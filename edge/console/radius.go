package console

import (
	"net/http"

	"meridian/internal/setting/reply"
	"meridian/internal/web"
	"meridian/internal/web/radiusview"
)

func radiusPage(r *request) error {
	var s reply.InForce
	if err := r.get(reply.InForcePath, &s); err != nil {
		return err
	}
	return r.render(http.StatusOK, web.T(r.ctx, "RADIUS settings"), radiusview.Settings(&s))
}

func testLoginPage(r *request) error {
	var out *reply.LoginOutcome
	var problem string
	if t := reply.ReadTestLogin(r.http.URL.Query()); t.NAS != "" {
		if err := r.get(reply.TestPath+"?"+t.Encode(), &out); err != nil {
			problem = err.Error()
		}
	}
	var s reply.InForce
	var ids []string
	if r.get(reply.InForcePath, &s) == nil { // otherwise the id is typed
		for _, nas := range s.NAS {
			ids = append(ids, nas.ID)
		}
	}
	return r.render(http.StatusOK, web.T(r.ctx, "Test a login"), radiusview.TestLogin(r.http.URL.Query(), ids, out, problem))
}
