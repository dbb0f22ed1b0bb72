package render

import (
	"strings"
	"testing"
	"time"
)

func TestStatementIsFitForACustomer(t *testing.T) {
	const response = `{"account":"a1","currency":"RUB","from":"","to":"2026-12-27T00:00:00Z","opening":"0.00","closing":"0.00",
"debt_opening":"0.00","debt_closing":"2.505","in_suspense":"7.00","unleased":"0.00","leased":[{"region":"main","amount":"7.00"}],"lines":[
{"at":"2026-12-26T12:00:00Z","kind":"payment","text":"desk \u001b17","amount":"140.00","source":"payment/p"},
{"at":"2026-12-26T12:01:00Z","kind":"recurring","subscription":"s-9","text":"s-9/абонплата/1798286949: ` +
		`6 of 31 days; price 110.00; Зима (w) -10.00","amount":"-100.00"},
{"at":"2026-12-26T12:10:00Z","kind":"usage","text":"internet","session":"n/x","cut":1,"in_octets":3079215104,"seconds":65},
{"at":"2026-12-26T12:10:00Z","kind":"charge","session":"n/x","cut":1,"amount":"-40.00"},
{"at":"2026-12-26T12:10:00Z","kind":"overrun","session":"n/x","cut":1,"owed":"2.505"},
{"at":"2026-12-26T12:11:00Z","kind":"notice","text":"low: s-9"}]}`
	const want = `Statement of account a1 until 2026-12-27 03:00:00 MSK

DATE              DESCRIPTION                                    AMOUNT, RUB
2026-12-26 15:00  Payment: desk \x1b17                                140.00
2026-12-26 15:01  Fee: абонплата, 6 of 31 days, less Зима 10.00      -100.00
2026-12-26 15:10  Usage: internet, 3.07 GB, 0:01:05                   -42.51

                  Opening balance                                       0.00
                  Payments and credits                                140.00
                  Charges                                            -142.51
                  Closing balance                                      -2.51

The closing balance is 0.00 RUB on the account, less 2.51 RUB of debt.

7.00 RUB of the balance is now frozen (in suspense) after the loss or recovery of a region. It cannot be spent until the provider releases it.
`
	var plain, sourced strings.Builder
	zone := time.FixedZone("MSK", 3*3600)
	if err := Statement(&plain, response, zone, false); err != nil || plain.String() != want {
		t.Errorf("%v, got:\n%s", err, &plain)
	}
	if err := Statement(&sourced, response, zone, true); err != nil || !strings.Contains(sourced.String(), "payment/p") {
		t.Errorf("%v, with sources:\n%s", err, &sourced)
	}
}
