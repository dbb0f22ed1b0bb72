package pack

import (
	"errors"
	"strconv"
	"strings"

	"meridian/internal/money"
)

func isPercent(column string) bool { return column == "discount_percent" || column == "tax_rate" }

// Normal returns a text cell as rows yield it: 7,50 % becomes 7.5. Its error continues a sentence that the cell begins.
func Normal(column, cell string) (string, error) {
	switch {
	case cell == "":
	case isPercent(column):
		percent, err := money.Parse(strings.Replace(strings.Trim(cell, "%٪ "), ",", ".", 1))
		if err != nil || percent < 0 || percent > 100*money.Micro {
			return "", errors.New("is not a percentage from 0 to 100")
		}
		return strings.TrimSuffix(strings.TrimRight(percent.String(), "0"), "."), nil
	case column == "days_to_pay":
		days, err := money.Parse(strings.Replace(cell, ",", ".", 1))
		if err != nil || days < 0 || days%money.Micro != 0 {
			return "", errors.New("is not a whole number of days")
		}
		return strconv.FormatInt(int64(days/money.Micro), 10), nil
	case column == "service":
		return strings.ToLower(cell), nil
	}
	return cell, nil
}
