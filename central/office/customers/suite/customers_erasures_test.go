package suite_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/testkit"
)

func TestListedCustomersAreErasedAgain(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "erasures")
	c := testkit.Start(t, func(cfg *central.Config) { cfg.Backups.ErasureFile = file })
	for id, name := range map[string]string{"restored": "Zelda Quimby", "reused": "Yves Yardley", "erased": "Xena Xu", "odd": "Erased customer"} {
		c.Post("/v1/customers", fmt.Sprintf(`{"id":%q,"kind":"individual","name":%q}`, id, name), nil)
	}
	c.Post("/v1/accounts", `{"id":"a1","customer":"restored"}`, nil)
	c.Post("/v1/subscriptions", `{"id":"s1","account":"a1","home":"north","login":"u1","password":"secret","offering":"home"}`, nil)
	created := c.Texts(`SELECT created_at::TEXT FROM customers WHERE id = 'restored'`)[0]
	lines := `{"customer":"restored","created_us":` + created + "}\n" + `{"customer":"reused","created_us":1}` + "\n" + `{"customer":"to`
	testkit.Must(t, os.WriteFile(file, []byte(lines), 0o600))
	c.Post("/v1/customers/erased/erase", nil, nil)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		data, _ := os.ReadFile(file)
		if strings.Contains(string(data), "\n"+`{"customer":"erased"`) && traces(c, "Quimby") == nil {
			if strings.Contains(string(data), "odd") {
				t.Errorf("a customer who was not erased is listed:\n%s", data)
			}
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the name is in %v, and the file has:\n%s", traces(c, "Quimby"), data)
		}
	}
	if traces(c, "Yardley") == nil {
		t.Error("a new customer with a listed id was erased")
	}
}
