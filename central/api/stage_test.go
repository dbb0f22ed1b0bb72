package api_test

import (
	"fmt"
	"testing"
	"time"

	"meridian/internal/testkit/sim/memstore"
)

func TestCatalogStatusMarksSupersededVersions(t *testing.T) {
	c := newClient(t, memstore.New())
	for _, days := range []int{0, 0, 20, 10, 30} {
		from := time.Now().AddDate(0, 0, days).UTC().Format(time.RFC3339)
		c.post(201, "/v1/offerings?cancel_scheduled=true", adminToken, offering+"valid_from: "+from+"\n")
	}
	for limit, want := range map[string]string{
		"9": "[superseded in_force superseded to_come to_come]",
		"3": "[superseded in_force superseded]",
	} {
		var got []any
		versions, _ := c.get(200, "/v1/catalog/status?limit="+limit)["versions"].([]any)
		for _, v := range versions {
			fields, _ := v.(map[string]any)
			got = append(got, fields["stage"])
		}
		if fmt.Sprint(got) != want {
			t.Errorf("limit %s: got %v, want %s", limit, got, want)
		}
	}
}
