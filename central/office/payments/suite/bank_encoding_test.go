package suite_test

import (
	"net/http"
	"testing"

	"meridian/central/office/payments/bank"
	"meridian/internal/format/bankfile"
	"meridian/internal/format/tabular"
)

func TestStatementInAnotherEncodingIsImportedOnce(t *testing.T) {
	t.Parallel()
	f := startBank(t)
	f.account("a", "Company A", "EUR")
	in := upload(transfer(daysAgo(1), "25.00", "Dvo\xf8\xe1k", "p\xf8edplatn\xe9"))
	in.Start = true
	f.Refused(http.StatusBadRequest, http.MethodPost, "/v1/bank/imports", in)

	// Release 0.5.0 could take Czech for Windows-1252.
	var first, second bank.Import
	in.Encoding = "windows-1252"
	f.Post("/v1/bank/imports", in, &first)
	f.Equal("the first import", f.await(first.ID).Totals[0].State, bank.Unidentified)

	czech := bankfile.Mapping{Options: tabular.Options{Encoding: "windows-1250"}}
	f.Post("/v1/bank/mappings", bank.Mapping{Name: "Czech", Table: czech}, nil)
	in.Encoding, in.Mapping = "", "Czech"
	f.Post("/v1/bank/imports", in, &second)
	f.Equal("the second import", f.await(second.ID).Totals[0].State, bank.Repeated)
	f.Equal("transactions", f.Number(`SELECT count(*) FROM bank_lines`), int64(1))

	var garbled bank.Import
	in = upload(transfer(daysAgo(2), "26.00", "Dvo\xf8\xe1k", "p\xf8edplatn\xe9"))
	in.Encoding = "windows-1252"
	f.Post("/v1/bank/imports", in, &garbled)
	in.Encoding = "windows-1250"
	f.Post("/v1/bank/imports", in, nil)
	f.Refused(http.StatusNotFound, http.MethodPost, "/v1/bank/imports/"+garbled.ID+"/start", struct{}{})
}
