package assurance

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/payments/books"
)

// wrongEntity lists the journal entries in the wrong legal entity's books. Each is a finding of its own, so that an
// accountant can dismiss those that are already corrected.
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
