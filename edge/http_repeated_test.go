package edge

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
)

func TestSaleWithRepeatedKeyIsRefused(t *testing.T) {
	n, cfg := cinemaNode(t)
	sale := fmt.Sprintf(`{"id":"c1","subscription":"s","usage":"card","amount":"1.00","AMOUNT":"24.00","at":%q}`, time.Now().Format(time.RFC3339))
	code, body := send(t, "POST", "http://"+cfg.HTTP+"/v1/events", "sellers-token", sale)
	if code != http.StatusBadRequest || !strings.Contains(body, `\"amount\" is repeated`) {
		t.Errorf("%d %s", code, body)
	}
	n.store.View(func(s *fsm.State) {
		if left := s.Account("a")[0].Available; left != 10_360_000 {
			t.Errorf("the balance changed to %d", left)
		}
	})
}

func TestPolicyWithRepeatedKeyIsRefused(t *testing.T) {
	r := newRegion(t, 1)
	r.do(&command.Feed{Rows: []feed.Row{operatorRow(t, []byte("admins-token"), "admin")}})
	code, body := send(t, "PUT", "http://"+r.leader().cfg.HTTP+"/v1/policy", "admins-token", `{"CutAge":77,"cut\u0061ge":78}`)
	if code != http.StatusBadRequest || !strings.Contains(body, `\"CutAge\" is repeated`) {
		t.Errorf("%d %s", code, body)
	}
}
