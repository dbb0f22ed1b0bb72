package pack

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
)

func isPercent(column string) bool {
	return strings.HasSuffix(column, "_percent") || column == "tax_rate"
}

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
	case column == "birthday":
		return monthAndDay(cell)
	case column == "into_debt":
		return debtRule(cell)
	case column == "service", column == "priority":
		return strings.ToLower(cell), nil
	}
	return cell, nil
}

// debtRule reads a flag that may also be "once".
func debtRule(cell string) (string, error) {
	if strings.EqualFold(cell, DebtOnce) {
		return DebtOnce, nil
	}
	always, ok := tabular.ParseBool(cell)
	switch {
	case !ok:
		return "", errors.New("is not yes, once or no")
	case always:
		return DebtAlways, nil
	}
	return "", nil
}

// monthAndDay drops the year of a birthday, which Meridian does not store.
func monthAndDay(cell string) (string, error) {
	const layout = "01-02"
	day := cell[:min(len(cell), len(time.DateOnly))]
	if day == "" || day == "0000-00-00" {
		return "", nil
	}
	for _, form := range []string{layout, time.DateOnly} {
		if born, err := time.Parse(form, day); err == nil {
			return born.Format(layout), nil
		}
	}
	return "", errors.New("is neither a date such as 1990-12-31, nor a month and day such as 12-31")
}

// readBirthday also reads a date in the file's own form.
func readBirthday(row *tabular.Row, header string) (string, error) {
	text, ok := unhex(row.Text(header), false)
	if day, err := monthAndDay(text); ok && err == nil {
		return day, nil
	}
	born, err := row.Date(header)
	return born.Format(time.DateOnly), err
}

// checkCurrency refuses an account whose amounts are not in the branch's currency.
func (p *Package) checkCurrency(row any) *RowError {
	a, isAccount := row.(*Account)
	if !isAccount || a.Currency == "" || tabular.IsCurrency(a.Currency, p.Branch.Currency) {
		return nil
	}
	return &RowError{Column: "currency", What: "is not the branch's currency, " + p.Branch.Currency,
		Remedy: "take the accounts of each currency over as a branch of their own"}
}
