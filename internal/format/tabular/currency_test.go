package tabular

import (
	"strings"
	"testing"
)

// firstBalance returns the balance of a file's first row, or the error.
func firstBalance(t *testing.T, data, code string, options Options) string {
	t.Helper()
	schema := Schema{Columns: []Column{
		{Name: "login", Required: true}, {Name: "password", Secret: true},
		{Name: "balance", Required: true, Money: true, Aliases: []string{"баланс"}},
	}}
	r, err := Open(t.Context(), "f", strings.NewReader(data), schema, options)
	if err != nil {
		return err.Error()
	}
	defer r.Close()
	for row, err := range r.Rows() {
		if err != nil {
			return err.Error()
		}
		amount, err := row.Money("balance", code)
		if err != nil {
			return err.Error()
		}
		return "=" + amount.String()
	}
	return "no rows"
}

func TestAmountsAndTheirHeaders(t *testing.T) {
	for _, c := range []struct{ data, code, decimal, want string }{
		{"login;balance\na;1,250\nb;3,50\n", "RUB", "", "--decimal point for 1250 or --decimal comma for 1.250"},
		{"login,balance\na,1.250\n", "EUR", "", "two ways"},
		{"login;balance\na;1,250\nb;3,50\n", "RUB", Comma, "=1.25"},
		{"login;balance\na;1,250\nb;3,50\n", "KWD", "", "=1.25"},
		{"login;balance\na;1,250\nb;3.50\n", "RUB", "", "=1250.00"},
		{"login;balance\na;0,125\n", "RUB", "", "=0.125"},
		{"login;Balance, EUR\na;5\n", "EUR", "", "=5.00"},
		{"login;Баланс, руб.\na;5\n", "RUB", "", "=5.00"},
		{"login;Balance (€)\na;5\n", "RUB", "", "is in € according to the header"},
		{"login;Balance, USD\na;5\n", "RUB", "", "is in USD according to the header"},
		{"login;password;Баланс, коп.\na;b;5\n", "RUB", "", `no column balance (it has "login", "password", "Баланс, коп.")`},
		{"login;s3cret;5\n", "RUB", "", "no column balance: add"},
	} {
		if got := firstBalance(t, c.data, c.code, Options{Decimal: c.decimal}); !strings.Contains(got, c.want) {
			t.Errorf("%q in %s: got %s, want %s", c.data, c.code, got, c.want)
		}
	}
}
