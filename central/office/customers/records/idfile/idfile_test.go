//meridian:norace

package idfile

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"meridian/central/base/fault"
)

func TestRead(t *testing.T) {
	for file, want := range map[string]string{
		"customer,account,subscription\nc,a,s\nc,a,\n": "[{2 {subscriptions s}} {3 {subscriptions }}] [customer account]",
		"customer_id,Account,Contact\nc,a,x\n":         "[{2 {id_or_number a}}] [customer_id Contact]",
		"Login;Счёт\n;100008\nanna;100008\n":           "[{2 {number 100008}} {3 {login anna}}] []",
		"Лицевой счёт,meridian_customer\n\"1, 2\",c\n": "[{2 {open_customer c}}] [Лицевой счёт]",
		"Contract\tBranch\n007\tlake\n8\t\n":           "[{2 {contract 007\x1flake}} {3 {contract 8}}] []",
		"customer,branch\nc,lake\n":                    "[{2 {open_customer c}}] [branch]",

		"account,subscription\n100008,Home 50\n": "[{2 {id_or_number 100008}}] [subscription]",
		"account number,service id\n100008,7\n":  "[{2 {number 100008}}] [service id]",
		"login,subscriptions\nanna,2\n":          "[{2 {login anna}}] [subscriptions]",
		"account_id,subscription\n100008,s\n":    "[{2 {subscriptions s}}] [account_id]",

		"customer,subscripton\nc,s\n": "resembles subscription",
		"account,account\n1,2\n":      "this column twice",
		"contract\n1.2E+11\n":         "a spreadsheet has shortened",
		"branch\nlake\n":              "no column names a customer",
		"customer\n":                  "no rows",
		"100008\n":                    "no header row",
	} {
		f, err := Read(t.Context(), base64.StdEncoding.EncodeToString([]byte(file)), "", true)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(f.Rows, f.Summary.Ignored)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

func TestADecimalPointMakesNoOtherAccountNumber(t *testing.T) {
	for cell, want := range map[string]string{"100008.0": "100008", "100 008": "100008", "10000.8": "", "100009": "", "": ""} {
		if got := accountNumber(cell); got != want {
			t.Errorf("%q: got %q, want %q", cell, got, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte("login\nanna\n"))
	f.Add([]byte("Лицевой счёт;Логин\n1000009;\n;\"a;b\"\n"))
	f.Add([]byte("contract,branch,note\x00\n7,lake,x\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := Read(t.Context(), base64.StdEncoding.EncodeToString(data), "", true)
		if len(fault.List(err)) > 0 {
			return
		}
		if err != nil || len(file.Rows) == 0 {
			t.Fatalf("neither rows nor a fault: %v", err)
		}
		if text := fmt.Sprint(file.Rows, file.Summary); strings.ContainsRune(text, 0) || !utf8.ValidString(text) {
			t.Fatalf("the database would refuse %q", text)
		}
		for i, r := range file.Rows[1:] {
			if r.Line <= file.Rows[i].Line {
				t.Fatalf("the lines do not rise: %v", file.Rows)
			}
		}
	})
}
