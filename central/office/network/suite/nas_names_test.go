package suite_test

import (
	"fmt"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

func TestANASCanHaveAnyName(t *testing.T) {
	c := testkit.Shared(t)
	noc := c.User("nils", access.NOC)
	others := c.Number(`SELECT count(*) FROM nas`)
	names := []string{"Core router 1", "Ядро 1", "Узел 1", "<b>x</b>", "BNG_2"}
	for i, name := range append(names, strings.Repeat("x", 101)) {
		c.SubmitPage(noc, "/console/regions/north/add-nas",
			"_key", fmt.Sprint(i), "id", name, "address", fmt.Sprint("198.51.100.", i+1), "vendor", "cisco")
	}
	c.Equal("registered NAS", c.Number(`SELECT count(*) FROM nas`)-others, len(names))
	c.Contains(c.Page(noc, "/console/regions/north").Text(), names...)
	c.Get("/v1/nas/BNG_2", nil)
	c.SubmitPage(noc, "/console/nas/core-router-1/edit", "name", "Old core", "address", "198.51.100.1", "vendor", "cisco")
	c.Contains(c.Page(noc, "/console/regions/north").Text(), "Old core core-router-1")
}
