package suite_test

import (
	"encoding/base64"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/office/payments/bank"
	"meridian/central/office/testkit"
)

type bankWorld struct{ world }

func startBank(t *testing.T, changes ...func(*central.Config)) bankWorld {
	return bankWorld{world{testkit.Start(t, changes...)}}
}

// startBankForSamples has the office's clock after the days of all sample files.
func startBankForSamples(t *testing.T, changes ...func(*central.Config)) bankWorld {
	f := startBank(t, changes...)
	if after := time.Date(2028, time.June, 1, 12, 0, 0, 0, time.UTC); f.Now().Before(after) {
		f.SetClock(after)
	}
	return f
}

func sample(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile("../../../../internal/format/bankfile/testdata/" + name)
	testkit.Must(t, err)
	return string(data)
}

// account opens an account of a new customer, whose id is c-ID. An id must not be a number that the centre might assign.
func (f bankWorld) account(id, name, currency string) {
	f.Post("/v1/customers", body{"id": "c-" + id, "kind": "company", "name": name}, nil)
	f.Post("/v1/accounts", body{"id": id, "customer": "c-" + id, "currency": currency}, nil)
}

func upload(content string) bank.Upload {
	return bank.Upload{Name: "statement", Content: base64.StdEncoding.EncodeToString([]byte(content))}
}

func (f bankWorld) await(id string) (i bank.Import) {
	f.T.Helper()
	f.Await("the import is done", func() bool {
		i = bank.Import{}
		if f.Get("/v1/bank/imports/"+id, &i); i.Job != nil && i.Job.Error != "" {
			f.T.Fatal(i.Job.Error)
		}
		return i.State == bank.Done
	})
	return i
}

// run imports a file and returns its new transactions. The preview must have foretold the result.
func (f bankWorld) run(content, want string) []bank.Line {
	f.T.Helper()
	var i bank.Import
	var preview bank.Preview
	var added api.List[bank.Line]
	f.Post("/v1/bank/imports", upload(content), &i)
	f.Get("/v1/bank/imports/"+i.ID+"/preview", &preview)
	f.Post("/v1/bank/imports/"+i.ID+"/start", nil, nil)
	if i = f.await(i.ID); fmt.Sprint(i.Totals) != fmt.Sprint(preview.Totals) {
		f.T.Errorf("the totals are %v, and the preview's were %v", i.Totals, preview.Totals)
	}
	f.Get("/v1/bank/imports/"+i.ID+"/transactions", &added)
	var got []string
	for _, l := range added.Items {
		got = append(got, fmt.Sprint(l.Amount, " ", l.State, "/", l.Reason))
	}
	if strings.Join(got, ", ") != want {
		f.T.Fatalf("the import added\n%s\nwant\n%s", strings.Join(got, ", "), want)
	}
	return added.Items
}

func csv(rows ...string) string {
	return "Date,Amount,Payer,Payer account,Purpose\n" + strings.Join(rows, "\n") + "\n"
}
