package idfile

import (
	"context"
	"encoding/base64"
	"slices"
	"strings"

	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// WithIDs ends the exports of a list with the ids of each row, so that Read takes them as they are.
// ids returns that of the customer, and then those of the account and the service if all rows have them.
func WithIDs[T any](ids func(T) []string, l console.List[T]) console.List[T] {
	if l.ExportColumns == nil {
		l.ExportColumns = l.Columns
	}
	l.ExportColumns = slices.Clone(l.ExportColumns)
	var empty T
	headers := []string{exportedCustomer, exportedAccount, exportedSubscription}
	for i := range ids(empty) {
		cell := func(row T) web.Cell { return web.Text(ids(row)[i]) }
		l.ExportColumns = append(l.ExportColumns, web.Column[T]{Title: headers[i], Cell: cell})
	}
	return l
}

// Field is the input of a form's file, for web.Form.FileInput.
func Field(ctx context.Context, required bool) web.Field {
	return web.Field{Name: "file", Label: web.T(ctx, "File"), Required: required,
		Hint: web.T(ctx, "An exported list, or CSV or XLSX with one of these columns: {names}.",
			web.LTR(ctx, "subscription, login, account, contract_number, customer"))}
}

// Uploaded returns the file of Field in base64, and its encoding. Without a file, the form fails.
func Uploaded(r *console.Request) (content, encoding string) {
	file := r.Form.File(r.HTTP, "file")
	if file == nil {
		r.Form.Fail("file", web.T(r, "Choose a file."))
		return "", ""
	}
	if len(file.Data) == 0 {
		r.Check(errFile("the file has no rows"))
	}
	return base64.StdEncoding.EncodeToString(file.Data), r.Form.Get(web.EncodingField)
}

// Facts shows a summary, which may be nil.
func (s *Summary) Facts(ctx context.Context) []web.Fact {
	if s == nil {
		return nil
	}
	list := func(label string, items []string) web.Fact {
		return web.Fact{Label: label, Value: web.Text(strings.Join(items, ", ")), Hide: len(items) == 0}
	}
	return []web.Fact{
		{Label: web.T(ctx, "Rows in the file"), Value: web.Text(web.Number(ctx, s.Rows))},
		list(web.T(ctx, "Selected by column"), s.Columns),
		list(web.T(ctx, "Ignored columns"), s.Ignored),
		list(web.T(ctx, "Warnings"), s.Warnings),
	}
}
