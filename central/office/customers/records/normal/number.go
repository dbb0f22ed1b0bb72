package normal

import "strconv"

// WithCheckDigit appends the Luhn check digit (ISO/IEC 7812-1), which payment terminals can verify.
func WithCheckDigit(n int64) int64 {
	var sum int64
	for rest, double := n, true; rest > 0; rest, double = rest/10, !double {
		d := rest % 10
		if double {
			d = d*2%10 + d*2/10
		}
		sum += d
	}
	return n*10 + (10-sum%10)%10
}

// AccountNumber reads an account number. It reports false if the check digit is wrong.
func AccountNumber(s string) (int64, bool) {
	digits, _ := Digits(s)
	n, err := strconv.ParseInt(digits, 10, 60)
	return n, err == nil && digits[0] != '0' && WithCheckDigit(n/10) == n
}
