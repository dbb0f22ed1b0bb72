package extract

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/internal/format/tabular"
	"meridian/internal/takeover/pack"
)

// loadInputFiles finds each input table by its required columns, since an export's name is a number and a date.
// It returns the other files of tables.
func (x *extraction) loadInputFiles(ctx context.Context, conn *pgx.Conn, files *pack.Package) ([]string, error) {
	others := slices.DeleteFunc(files.Exported(), func(file string) bool { return scratchName(file) == "" })
	if x.inputs == nil {
		return others, nil
	}
	loaded := map[string]string{} // files, by input
	for _, file := range slices.Clone(others) {
		err := files.Explore(ctx, file, x.fileOptions(), func(headers []string, r *tabular.Reader) error {
			i := slices.IndexFunc(x.inputs, func(in input) bool { return in.fits(headers) })
			if i < 0 {
				return x.refuseIncomplete(file, headers)
			}
			in := x.inputs[i]
			if loaded[in.name] != "" {
				return fmt.Errorf("%s holds %s too: keep one file, with all rows", loaded[in.name], in.name)
			}
			loaded[in.name] = file
			others = slices.DeleteFunc(others, func(other string) bool { return other == file })
			return x.loadInputFile(ctx, conn, in, inputFile{name: file, headers: headers, reader: r})
		})
		if err != nil {
			return nil, fmt.Errorf("load %s: %w", file, err)
		}
	}
	for _, in := range x.inputs {
		if loaded[in.name] != "" {
			continue
		}
		if !in.optional {
			return nil, fmt.Errorf("no file has the columns of %s (%s): export it, with English headers",
				in.name, strings.Join(in.missing(nil), ", "))
		}
		if err := in.load(ctx, conn, noRows); err != nil {
			return nil, err
		}
	}
	return others, nil
}

// refuseIncomplete is for a file that fits no input table. It fails if the file is named like one.
func (x *extraction) refuseIncomplete(file string, headers []string) error {
	for _, in := range x.inputs {
		if in.name == scratchName(file) {
			return fmt.Errorf("it lacks the columns %s: add them, with these headers", strings.Join(in.missing(headers), ", "))
		}
	}
	return nil
}

// header returns the one of a file's headers that holds the column, or "".
func (c inputColumn) header(headers []string) string {
	i := slices.IndexFunc(headers, func(header string) bool { return sqlName(header) == c.name })
	if i < 0 && c.headers != nil {
		i = slices.IndexFunc(headers, func(header string) bool { return c.headers.MatchString(sqlName(header)) })
	}
	if i < 0 {
		return ""
	}
	return headers[i]
}

// missing lists the required columns that are not among a file's headers.
func (in input) missing(headers []string) (names []string) {
	for _, c := range in.columns {
		if c.required && c.header(headers) == "" {
			names = append(names, c.name)
		}
	}
	return names
}

func (in input) fits(headers []string) bool { return in.missing(headers) == nil }

type inputFile struct {
	name    string
	headers []string
	reader  *tabular.Reader
}

func (x *extraction) loadInputFile(ctx context.Context, conn *pgx.Conn, in input, file inputFile) error {
	var used []string
	for _, c := range in.columns {
		used = append(used, c.header(file.headers))
	}
	isUsed := func(header string) bool { return slices.Contains(used, header) }
	others := slices.DeleteFunc(slices.Clone(file.headers), isUsed)
	unread := map[string]bool{}
	err := in.load(ctx, conn, func() ([]any, error) {
		row, err := file.reader.Next()
		if errors.Is(err, io.EOF) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		for _, header := range others {
			if row.Text(header) != "" {
				unread[header] = true
			}
		}
		return x.inputRow(row, in, used)
	})
	x.noteUnread(file.name, unread)
	for _, warning := range file.reader.Warnings() {
		x.note("%s", warning.Error())
	}
	return err
}

// inputRow reads the cell below each column's header.
func (x *extraction) inputRow(row *tabular.Row, in input, headers []string) ([]any, error) {
	if row.Err != nil {
		return nil, row.Err
	}
	cells := make([]any, len(in.columns))
	for i, c := range in.columns {
		if text := row.Text(headers[i]); text == "" || slices.Contains(pack.UsualEmptyValues(), text) {
			continue
		}
		var err error
		if cells[i], err = x.inputCell(row, c, headers[i]); err != nil {
			return nil, err
		}
	}
	return cells, nil
}

// inputCell returns a cell as PostgreSQL reads its kind, whatever the locale of the export.
func (x *extraction) inputCell(row *tabular.Row, c inputColumn, header string) (string, error) {
	switch c.kind {
	case "int":
		n, err := row.Int(header)
		return fmt.Sprint(n), err
	case "number":
		return row.Decimal(header)
	case "money":
		amount, err := row.Money(header, x.Currency)
		return amount.String(), err
	case "date":
		day, err := row.Date(header)
		return day.Format(time.DateOnly), err
	case "time":
		t, err := row.Time(header, time.UTC)
		if t.Location() != time.UTC { // the cell has an offset
			t = t.In(x.zone)
		}
		return t.Format(time.DateTime), err
	}
	if pack.IsSecret(c.name) {
		return row.Raw(header), nil
	}
	return row.Code(header)
}
