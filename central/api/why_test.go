package api_test

import (
	"net/url"
	"strings"
	"testing"

	"meridian/internal/pure/money"
)

// A statement's line names what can be asked why it is there.
func TestWhy(t *testing.T) { each(t, testWhy) }

func testWhy(t *testing.T, c *client) {
	c.world()
	c.pay(5*money.Micro, "4711")
	line := c.get(200, "/v1/accounts/a1/statement")["lines"].([]any)[0].(map[string]any)
	path := "/v1/entries/" + url.PathEscape(line["source"].(string)) + "/why"
	a := c.get(200, path+"?lang=ru")
	if a["sentence"] != "Платёж 5.00 EUR (bank), документ 4711, зачислен на: денежный баланс." || a["explained"] != true || a["entry"] != line["source"] {
		t.Errorf("%v", a)
	}
	if a := c.get(200, path); !strings.HasPrefix(a["sentence"].(string), "5.00 EUR was paid by bank") {
		t.Errorf("%v", a)
	}
	c.get(400, path+"?lang=xx")
	c.get(404, "/v1/entries/entry%2Fnorth%2F1%2F1/why")
	c.get(400, "/v1/entries/x/why")
}
