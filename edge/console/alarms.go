package console

import (
	"net/http"

	"meridian/internal/setting/alerting"
	"meridian/internal/web"
)

func alarmsPage(r *request) error {
	var report alerting.RegionReport
	if err := r.get("/v1/alarms", &report); err != nil {
		return err
	}
	return r.render(http.StatusOK, web.T(r.ctx, "Alarms"), alarmsView(report))
}
