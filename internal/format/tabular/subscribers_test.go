package tabular

import (
	"strings"
	"testing"
)

func TestAColumnLikePaidUntilOrStatusIsNotIgnored(t *testing.T) {
	for header, resembles := range map[string]string{
		"Paid until": "", "PAID_THROUGH": "", "Оплачено до": "", "Статус": "", "fields.status": "", "Street": "", "Activation date": "",
		"Expiry date": "paid_until", "valid till": "paid_until", "NextBillingDate": "paid_until", "Дата окончания": "paid_until",
		"Account status": "status", "is_active": "status", "Blocked": "status", "Заблокирован": "status", "حالة الحساب": "status",
	} {
		file := strings.NewReader("name,login,password,offering,balance," + header + "\nAnn,ann,secret,home,1,x\n")
		table, err := Open(t.Context(), "file", file, Schema{OwnFields: true, Columns: SubscriberColumns()}, Options{})
		if err == nil {
			err = table.Close()
		}
		got := ""
		if err != nil {
			_, got, _ = strings.Cut(err.Error(), "resembles ")
			got, _, _ = strings.Cut(got, ":")
		}
		if got != resembles || (err == nil) != (resembles == "") {
			t.Errorf("%s: got %v, want it to resemble %q", header, err, resembles)
		}
	}
}
