// Package importer sends a subscriber file to the centre, batch by batch, and reports every row
// that is refused. The command line and the console both use it.
//
// It owns the file's columns and the checks between its rows. The centre decides the rest
// (central/core/accounts/imports). Memory does not grow with the file, and nothing is kept between runs.
package importer

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/internal/format/tabular"
)

// batchBytes ends a batch early, so that it fits the API's body limit even if JSON escapes every byte.
const batchBytes = 256 << 10

// Centre is the part of the API that an import uses.
type Centre interface {
	ImportSubscribers(ctx context.Context, key string, rows []imports.Row) (imports.Result, error)
	CheckSubscribers(ctx context.Context, rows []imports.Row) (imports.Result, error)
}

// Config describes one import.
type Config struct {
	Centre    Centre
	File      string // name for messages
	DryRun    bool
	Region    string         // for rows that name none; may be empty
	Currency  string         // for rows that name none; empty: the offering's
	Zone      *time.Location // of dates; nil: UTC
	Passwords string         // PasswordsExact, PasswordsTrimmed, or empty to refuse doubtful cells

	// Both are called from one goroutine, in the order of the file.
	Refused  func(*tabular.Error) // for each reason of each refused row
	Progress func(*Summary)       // after each batch
}

// Run imports the rows of table. After an error, the summary covers the batches that the centre confirmed.
func Run(ctx context.Context, cfg Config, table *tabular.Reader) (*Summary, error) {
	summary := &Summary{DryRun: cfg.DryRun, Totals: []imports.Total{}, Errors: []RowError{}}
	index, err := newSeen()
	if err != nil {
		return summary, err
	}
	defer func() { _ = index.file.Close() }()

	// The next batch is parsed while the centre stores this one. Batches go one at a time, since
	// rows may depend on earlier rows and concurrent batches would conflict in the database.
	batches := make(chan []entry)
	stopped := make(chan struct{})
	var sendErr error
	go func() {
		defer close(stopped)
		for batch := range batches {
			if sendErr = cfg.send(ctx, batch, summary); sendErr != nil {
				return
			}
			cfg.Progress(summary)
		}
	}()
	p := &parser{Config: &cfg, columns: Schema().Columns, seen: index}
	readErr := p.read(table, func(batch []entry) bool {
		select {
		case batches <- batch:
			return true
		case <-stopped:
			return false
		}
	})
	close(batches)
	<-stopped
	return summary, cmp.Or(sendErr, readErr)
}

// read parses the table into batches until it ends or deliver returns false.
func (p *parser) read(table *tabular.Reader, deliver func([]entry) bool) error {
	var batch []entry
	size := 0
	for {
		var e entry
		row, err := table.Next()
		if err == nil {
			e, err = p.parse(row)
		}
		if err != nil {
			if len(batch) > 0 {
				deliver(batch)
			}
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
		batch, size = append(batch, e), size+e.size
		if len(batch) == imports.MaxRows || size >= batchBytes {
			if !deliver(batch) {
				return nil
			}
			batch, size = make([]entry, 0, imports.MaxRows), 0
		}
	}
}

// send has the centre process a batch, and adds the outcome to the summary.
func (c *Config) send(ctx context.Context, batch []entry, summary *Summary) error {
	rows, sent := make([]imports.Row, 0, len(batch)), make([]*entry, 0, len(batch))
	for i := range batch {
		if e := &batch[i]; len(e.errors) == 0 {
			rows, sent = append(rows, e.row), append(sent, e)
		}
	}
	result, err := c.call(ctx, rows)
	if err != nil {
		return fmt.Errorf("send lines %d to %d: %w", batch[0].line, batch[len(batch)-1].line, err)
	}
	for _, refusal := range result.Errors {
		if refusal.Row < 0 || refusal.Row >= len(sent) {
			return fmt.Errorf("the centre refused row %d of a batch of %d", refusal.Row, len(sent))
		}
		e := sent[refusal.Row]
		problem := &tabular.Error{File: c.File, Line: e.line, Column: refusal.Field, What: refusal.Message, Remedy: refusal.Remedy}
		if value := textFields(&e.row)[refusal.Field]; value != "" {
			problem.Value, problem.What = value, "is refused: "+problem.What
		}
		e.errors = append(e.errors, problem)
	}
	for i := range batch {
		for _, problem := range batch[i].errors {
			c.Refused(hideRows(problem))
		}
	}
	return summary.add(batch, &result)
}

func (c *Config) call(ctx context.Context, rows []imports.Row) (imports.Result, error) {
	switch {
	case len(rows) == 0:
		return imports.Result{}, nil
	case c.DryRun:
		return c.Centre.CheckSubscribers(ctx, rows)
	}
	return c.Centre.ImportSubscribers(ctx, "import-"+rand.Text(), rows)
}
