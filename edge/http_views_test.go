package edge

import (
	"encoding/json"
	"strings"
	"testing"

	"meridian/edge/fsm"
)

func TestBalancesHaveDecimalsBesideTheReleasedFields(t *testing.T) {
	views := []fsm.AccountView{
		{Bucket: "a/cash", Unit: "EUR", Available: 12_500_000},
		{Bucket: "a/data", Unit: "bytes", Available: 2000, Expires: 1_798_761_600},
	}
	text, err := json.Marshal(bucketResponses(views))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`"available":"12.50"`, `"available":"2000"`, `"expires_at":"2027-01-01T00:00:00Z"`} {
		if !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %s", text, want)
		}
	}
	var released []fsm.AccountView
	if err := json.Unmarshal(text, &released); err != nil || released[0].Available != 12_500_000 || released[1].Expires != views[1].Expires {
		t.Errorf("a released client reads %+v, %v", released, err)
	}
}
