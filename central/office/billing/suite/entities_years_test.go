package suite_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/entities"
	"meridian/central/office/testkit"
)

func TestASeriesRestartsEachYear(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	goTo := func(year int) { c.SetClock(time.Date(year, time.June, 1, 0, 0, 0, 0, time.UTC)) }
	next := func(year int) string {
		n, err := store.Run(t.Context(), c.Env.DB, "take", func(ctx context.Context, tx store.Tx) ([]entities.Number, error) {
			return entities.TakeNumbers(ctx, tx, "default", entities.Invoice, time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC), 1)
		})
		if err != nil {
			return "refused"
		}
		return n[0].Text
	}
	set := func(prefix string) map[string]any {
		return map[string]any{"entity": "default", "kind": "invoice", "prefix": prefix, "yearly": true}
	}
	goTo(2041)
	c.Want("INV-2040-000001 INV-2041-000002", next(2040), next(2041))
	c.Refused(http.StatusBadRequest, http.MethodPost, seriesPath, set("RE-"))
	saved := c.SubmitPage(c.User("farid", access.Finance), "/console/entities/default/series/invoice",
		"prefix", "INV-{year}-", "digits", "6", "first", "3", "yearly", "true")
	c.Equal("the form", saved.Status, http.StatusSeeOther)
	c.Want("INV-2041-000003 INV-2042-000001", next(2041), next(2042))
	c.Want("INV-2040-000004 INV-2042-000002", next(2040), next(2042))

	// A backup of December is restored in January. Both years have lost documents.
	goTo(2042)
	c.RunJob("series.years")
	c.Restored()
	c.Tx(entities.HoldSeries)
	c.Post(seriesPath+"/confirm", `{"entity":"default","kind":"invoice","last":9}`, nil)
	c.Want("INV-2042-000010 refused refused", next(2042), next(2041), next(2044))
	c.Post("/v1/recovery/finish",
		`{"series":[{"entity":"default","kind":"invoice","year":2041,"last":20}],"no_other_documents":true}`, nil)
	c.Want("INV-2041-000021 INV-2043-000001", next(2041), next(2043))

	goTo(2043)
	c.RunJob("series.years")
	c.Want("refused INV-2042-000011", next(2041), next(2042))
	c.Post(seriesPath, set("RE-{year}-"), nil)
	c.Want("RE-2043-000001 RE-2045-000001", next(2043), next(2045))
	c.Want("3", c.Number(`SELECT count(*) FROM number_series WHERE prefix = 'INV-{year}-' AND NOT active`))
}
