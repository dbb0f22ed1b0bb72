package edge

import (
	"net/http"
	"net/url"
	"testing"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/setting/grant"
)

func TestANodeKeepsOutagesUntilTheCentreHasThem(t *testing.T) {
	r := newNOCRegion(t, 1)
	r.strictNAS()
	v := r.visit(0)
	v.expect("sign-in", r.giveCredential("noc", month, grant.Credential.Permissions()...), http.StatusOK)
	const page = "nas/outages"
	v.expect(page, url.Values{"reason": {"Too old"}, "at": {"2020-01-01T00:00"}}, http.StatusConflict,
		"within the last 30 days")
	v.expect(page, url.Values{"reason": {"No <b>power"}, "nas": {"nas"}, "prefix": {"olt-7"}}, http.StatusOK,
		"No &lt;b&gt;power", "olt-7")
	id := r.state(func(s *fsm.State) any { return s.Outages()[0].ID })

	r.setting(uptime.KindOutage, id, uptime.Outage{ID: id, Title: "As the centre has it", From: 1})
	v.expect(page, nil, http.StatusOK, "As the centre has it", "!olt-7")
	end := url.Values{"reason": {"Repaired"}}
	v.expect(page+"?end="+id, end, http.StatusOK, "As the centre has it", "!?end=")
	v.expect(page+"?end=other", end, http.StatusConflict, "no such ongoing outage")

	ref := feed.SettingRef{Kind: uptime.KindOutage, Region: "north", Key: id}
	r.put(feed.KindOperator, ref.ID(), ref.Row(""))
	v.expect(page, nil, http.StatusOK, "No outage is ongoing.")

	r.setting(uptime.KindOutage, "work", uptime.Outage{ID: "work", Title: "A new OLT", From: 1 << 33})
	v.expect(page, nil, http.StatusOK, "Cancel the work")
	v.expect(page+"?end=work", url.Values{"reason": {"Not needed"}}, http.StatusOK, "Cancelled", "!?end=")
}
