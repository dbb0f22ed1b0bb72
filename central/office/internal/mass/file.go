package mass

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"meridian/central/fault"
	"meridian/central/internal/corerows"
	"meridian/central/office/customers/normal"
	"meridian/internal/tabular"
)

func errFile(problem any) error {
	return fault.Bad("file", "", fmt.Sprint(problem), "give a CSV or XLSX file whose first row names a column login or account")
}

// readFile reads a file of logins or account numbers. A row that has both counts by its login.
func readFile(ctx context.Context, encoded string, mayUseLogins bool) (keys []key, _ error) {
	data, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, fault.Bad("file", "", "the file is not in base64", "encode it")
	}
	reader, err := tabular.Open(ctx, "file", bytes.NewReader(data), tabular.Schema{Columns: []tabular.Column{
		{Name: "login", Aliases: []string{"username", "логин", "اسم الدخول", "اسم المستخدم"}},
		{Name: "account", Aliases: []string{"account number", "лицевой счёт", "лицевой счет", "счёт", "الحساب"}},
	}}, tabular.Options{})
	if err != nil {
		return nil, errFile(err)
	}
	defer func() { _ = reader.Close() }()
	if reader.Has("login") && !mayUseLogins {
		return nil, fault.New(fault.Forbidden, "file", "", "your role cannot look up logins", "give account numbers")
	}
	for line, err := range reader.Rows() {
		if err != nil {
			return nil, errFile(err)
		}
		k, err := keyOf(line)
		if err != nil {
			return nil, errFile(err)
		}
		if keys = append(keys, k); len(keys) > MaxRows {
			return nil, errTooMany()
		}
	}
	if len(keys) == 0 {
		return nil, errFile("the file has no rows")
	}
	return keys, nil
}

// keyOf gives a row that names nothing a key that finds nothing, so that the preview lists its line.
func keyOf(line *tabular.Row) (k key, err error) {
	if line.Err != nil {
		return k, line.Err
	}
	k = key{Line: int64(line.Line), Kind: corerows.ByLogin}
	if k.Value, err = line.Code("login"); err != nil || k.Value != "" {
		return k, err
	}
	text, err := line.Code("account")
	text = strings.TrimSuffix(strings.TrimSuffix(text, ".00"), ".0") // of a spreadsheet
	if number, ok := normal.AccountNumber(text); ok && !strings.ContainsAny(text, ".,") {
		k.Kind, k.Value = corerows.ByNumber, strconv.FormatInt(number, 10)
	}
	return k, err
}
