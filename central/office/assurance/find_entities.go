package assurance

import (
	"context"
	"time"

	"meridian/central/office/books"
	"meridian/central/store"
)

// wrongEntity has one finding for each journal, because the accountant may have moved some by hand.
func (s *scan) wrongEntity(ctx context.Context) (found []finding, _ error) {
	journals, err := store.Read(ctx, s.Reports, "assurance.misbooked", books.Misbooked)
	if err != nil {
		return nil, err
	}
	for _, j := range journals {
		evidence := CaseEvidence{Subject: j.Account, Customer: j.Customer, Region: j.Region, Documents: j.Source,
			Since: new(time.UnixMicro(j.AtUs).UTC())}
		found = append(found, finding{CaseEvidence: evidence, Key: j.Source, Amount: j.Amount, Currency: j.Currency})
	}
	return found, nil
}
