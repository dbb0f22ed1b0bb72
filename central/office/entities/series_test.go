package entities_test

import (
	"context"
	"testing"
	"time"

	"meridian/central/office/entities"
	"meridian/central/office/officetest"
	"meridian/central/store"
)

func TestMain(m *testing.M) { officetest.Main(m) }

var newYear = time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)

func take(t *testing.T, c *officetest.Centre, entity, kind string, n int) ([]entities.Number, error) {
	return store.Run(t.Context(), c.Env.DB, "take", func(ctx context.Context, tx store.Tx) ([]entities.Number, error) {
		return entities.TakeNumbers(ctx, tx, entity, kind, newYear, n)
	})
}

func TestAnInstallationStartsWithADefaultEntity(t *testing.T) {
	c := officetest.Start(t)
	got, err := take(t, c, entities.DefaultID, entities.Invoice, 2)
	if err != nil || got[0].Text != "INV-2027-000001" || got[1] != (entities.Number{Series: "invoice", Seq: 2, Text: "INV-2027-000002"}) {
		t.Fatal(got, err)
	}
}
