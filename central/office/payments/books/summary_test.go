package books

import (
	"math/rand/v2"
	"testing"
)

func TestAmountsAreWrittenAndRounded(t *testing.T) {
	for _, c := range []struct{ micro, currency, text, rounded string }{
		{"0", "EUR", "0.00", "0.00"}, {"4995000", "EUR", "4.995", "5.00"}, {"-4995000", "EUR", "-4.995", "-5.00"}, {"-4999", "EUR", "-0.004999", "0.00"},
		{"1500000", "JPY", "1.5", "2"}, {"1200500", "KWD", "1.2005", "1.201"}, {"1200000", "KWD", "1.200", "1.200"},
		{"123456789012345678901234567", "EUR", "123456789012345678901.234567", "123456789012345678901.23"},
	} {
		var a sum
		if err := a.Scan(c.micro); err != nil || a.text(c.currency) != c.text || a.rounded(c.currency).text(c.currency) != c.rounded {
			t.Errorf("%+v: %s, %s, %v", c, a.text(c.currency), a.rounded(c.currency).text(c.currency), err)
		}
	}
}

// Each month's journal balances in whole cents, and a year of them is within half a cent of each account's balance.
func TestSummaryJournalsBalanceAndDoNotDrift(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	accounts := []string{"asset/cash", "liability/prepaid", "income/usage", "income/recurring", "liability/partner"}
	var totals []total
	exact, exported := map[string]int64{}, map[string]int64{}
	for month := range 12 {
		for i := range totals {
			totals[i].Before = true
		}
		for range 20 {
			debit, credit, amount := accounts[random.IntN(len(accounts))], accounts[random.IntN(len(accounts))], random.Int64N(1e9)
			totals = append(totals, total{Account: debit, Currency: "EUR", Debit: sumOf(amount)},
				total{Account: credit, Currency: "EUR", Credit: sumOf(amount)})
			exact[debit] += amount
			exact[credit] -= amount
		}
		var balance int64
		for k, moved := range movements(totals, func(account string) string { return account }) {
			amount := moved.value().Int64()
			if amount%10_000 != 0 {
				t.Errorf("month %d: %s moves by %d", month, k.code, amount)
			}
			balance += amount
			exported[k.code] += amount
		}
		if balance != 0 {
			t.Errorf("month %d is off by %d", month, balance)
		}
	}
	for _, account := range accounts {
		if off := exported[account] - exact[account]; off < -5000 || off > 5000 {
			t.Errorf("%s has drifted by %d", account, off)
		}
	}
}
