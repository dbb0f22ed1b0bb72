package bankfile

import (
	"bytes"
	"cmp"
	"context"
)

// checkRowCount refuses a CSV file with too many rows before their values are read, which takes much longer than
// counting them. The number of lines alone does not decide, because a line may be empty or continue a cell.
func checkRowCount(ctx context.Context, data []byte, o Options) (err error) {
	lineEnds := max(bytes.Count(data, []byte("\n")), bytes.Count(data, []byte("\r")))
	if lineEnds <= MaxTransactions || bytes.HasPrefix(data, []byte(zipStart)) {
		return nil
	}
	t, err := openTable(ctx, data, o.Options, o.Columns.list(o.former))
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, t.Close()) }()
	rows := 0
	for _, err := range t.Rows() {
		if err != nil {
			return t.explain(err)
		}
		rows++
		if rows > MaxTransactions {
			return tooMany()
		}
	}
	return nil
}
