package osmp

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
)

// Limits of a registry.
const (
	MaxRegistryBytes = 3 << 20
	MaxRegistryLines = 50_000
)

// ErrTooLarge is the error for a registry above a limit.
var ErrTooLarge = errors.New("a registry holds at most 3 MiB and 50,000 payments")

// Line is a payment in a registry.
type Line struct {
	TxnID   string // without leading zeros
	Day     string // as 2027-02-01
	Account string
	Sum     money.Amount
}

// Registry is an agent's list of successful payments.
type Registry struct {
	Lines []Line
	Total money.Amount
}

// ParseRegistry reads one registry file, or several that were joined. Each must end in a Total line that agrees with
// its payments, so a file that was cut short is refused. Errors quote nothing but numbers from the file.
func ParseRegistry(data []byte) (Registry, error) {
	if len(data) > MaxRegistryBytes {
		return Registry{}, ErrTooLarge
	}
	p := parser{seen: map[string]bool{}}
	data = bytes.ReplaceAll(bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	n := 0
	for text := range strings.Lines(string(data)) {
		n++
		if err := p.read(strings.TrimSpace(strings.TrimPrefix(text, "\uFEFF"))); err != nil {
			return Registry{}, fmt.Errorf("line %d: %w", n, err)
		}
	}
	if !p.closed {
		return Registry{}, errors.New("the file does not end with a Total line")
	}
	return p.Registry, nil
}

type parser struct {
	Registry
	seen map[string]bool
	// The state at the last Total line, and whether no payment has followed it.
	count  int
	total  money.Amount
	closed bool
}

func (p *parser) read(text string) error {
	if text == "" {
		return nil
	}
	if rest, ok := strings.CutPrefix(text, "Total:"); ok {
		return p.checkTotal(strings.Fields(rest))
	}
	if len(p.Lines) == p.count && strings.Contains(text, "@") && !strings.Contains(text, "\t") {
		p.closed = false // an older layout begins with the e-mail address that the registry is sent to
		return nil
	}
	if len(p.Lines) == MaxRegistryLines {
		return ErrTooLarge
	}
	l, err := parseLine(text)
	if err != nil {
		return err
	}
	if p.seen[l.TxnID] {
		return fmt.Errorf("payment %s is listed twice", l.TxnID)
	}
	if p.Total, err = money.Add(p.Total, l.Sum); err != nil {
		return errors.New("the total is too large")
	}
	p.Lines, p.seen[l.TxnID], p.closed = append(p.Lines, l), true, false
	return nil
}

func (p *parser) checkTotal(fields []string) error {
	malformed := errors.New("the Total line must give the count and the sum")
	if len(fields) != 2 {
		return malformed
	}
	count, err := strconv.Atoi(fields[0])
	total, ok := parseSum(fields[1])
	if err != nil || !ok {
		return malformed
	}
	if count != len(p.Lines)-p.count || total != p.Total-p.total {
		return fmt.Errorf("the Total line says %d payments of %s, but the file has %d of %s", count, total, len(p.Lines)-p.count, p.Total-p.total)
	}
	p.count, p.total, p.closed = len(p.Lines), p.Total, true
	return nil
}

func parseSum(text string) (money.Amount, bool) {
	amount, err := money.Parse(text)
	return amount, err == nil && sum.MatchString(text)
}

func parseLine(text string) (l Line, _ error) {
	f := strings.SplitN(text, "\t", 6)
	if len(f) != 5 {
		return l, errors.New("a payment has five fields with tabs between them: txn_id, date, time, account and sum")
	}
	for i := range f {
		f[i] = strings.TrimSpace(f[i])
	}
	var ok bool
	if l.TxnID, ok = TxnID(f[0]); !ok {
		return l, errors.New("txn_id must have 1 to 20 digits")
	}
	at, err := time.Parse("02.01.2006 15:04:05", f[1]+" "+f[2])
	if err != nil {
		return l, errors.New("the date and time must be DD.MM.YYYY and hh:mm:ss")
	}
	if l.Day, l.Account = at.Format(time.DateOnly), f[3]; !ValidAccount(l.Account) {
		return l, errors.New("the account must be 1 to 200 characters of UTF-8")
	}
	if l.Sum, ok = parseSum(f[4]); !ok || l.Sum == 0 {
		return l, errors.New("the sum must be a decimal above zero, such as 10.45")
	}
	return l, nil
}
