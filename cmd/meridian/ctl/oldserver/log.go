// Package oldserver finds out what a branch's old RADIUS server answers: from its authentication log, or by asking it.
//
//meridian:norace
package oldserver

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"meridian/central/office/takeover/branches"
	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/takeover/pack"
)

const (
	maxLine  = 1 << 20
	maxLogin = 253 // bytes of a RADIUS attribute
)

// ReadLog returns each login's newest acceptance and refusal in FreeRADIUS's radius.log, or in an export of its table
// radpostauth. Times are local to zone. The passwords in either are not read.
func ReadLog(ctx context.Context, name string, file io.Reader, encoding charset.Charset, zone *time.Location) ([]branches.Answer, error) {
	newest := map[string]branches.Answer{}
	add := func(a branches.Answer) {
		usable := a.Login != "" && len(a.Login) <= maxLogin && utf8.ValidString(a.Login) && !strings.ContainsRune(a.Login, 0)
		if key := a.Answer + " " + a.Login; usable && !a.At.Before(newest[key].At) {
			newest[key] = a
		}
	}
	in := bufio.NewReader(file)
	head, _ := in.Peek(512) // the reader reports an error again
	first, _, _ := bytes.Cut(head, []byte("\n"))
	var err error
	if bytes.HasPrefix(first, []byte("PK")) || bytes.Contains(bytes.ToLower(first), []byte("username")) {
		err = readTable(ctx, name, in, encoding, zone, add)
	} else {
		err = readLines(encoding.Reader(in), zone, add)
	}
	if err == nil && len(newest) == 0 {
		err = errors.New("it has no logins: give a radius.log written with auth = yes, or radpostauth with the columns username, reply and authdate")
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	answers := make([]branches.Answer, 0, len(newest))
	for _, key := range slices.Sorted(maps.Keys(newest)) {
		answers = append(answers, newest[key])
	}
	return answers, nil
}

// authLine has the time, the outcome, its reason, the login and the request's origin. A password follows the login after a slash.
var authLine = regexp.MustCompile(`^(\w{3} \w{3} [ \d]\d \d\d:\d\d:\d\d \d{4}) : Auth: ` +
	`(?:\(\d+\) +)?(Login OK|Login incorrect|Invalid user)( \(.*?\))?: \[([^/]*?)(?:/.*)?\] \(from client (.*?)\)`)

func readLines(in io.Reader, zone *time.Location, add func(branches.Answer)) error {
	lines := bufio.NewScanner(in)
	for lines.Buffer(nil, maxLine); lines.Scan(); {
		m := authLine.FindStringSubmatch(lines.Text())
		if m == nil {
			continue
		}
		at, err := time.ParseInLocation(time.ANSIC, m[1], zone)
		reason := strings.ToLower(m[3])
		if err != nil || strings.Contains(reason, "password") || strings.Contains(reason, "chap") { // a wrong password says nothing about the service
			continue
		}
		a := branches.Answer{Login: m[4], Answer: pack.Reject, At: at}
		if m[2] == "Login OK" {
			a.Answer = pack.Accept
		}
		if _, station, has := strings.Cut(m[5], " cli "); has {
			station, _, _ = strings.Cut(station, " ")
			a.MAC = loginrule.ParseMAC(station)
		}
		add(a)
	}
	return lines.Err()
}

func readTable(ctx context.Context, name string, in io.Reader, encoding charset.Charset, zone *time.Location, add func(branches.Answer)) error {
	table, err := tabular.Open(ctx, name, in, tabular.Schema{Lenient: true, Columns: []tabular.Column{
		{Name: "username", Required: true}, {Name: "reply", Required: true}, {Name: "authdate", Required: true},
		{Name: "callingstationid"}, {Name: "pass", Secret: true},
	}}, tabular.Options{Encoding: encoding.String()})
	if err != nil {
		return err
	}
	defer func() { _ = table.Close() }() // it only removes temporary files
	for row, err := range table.Rows() {
		if err != nil {
			return err
		}
		if row.Err != nil {
			return row.Err
		}
		answer := map[string]string{"access-accept": pack.Accept, "access-reject": pack.Reject}[strings.ToLower(row.Text("reply"))]
		if answer == "" {
			continue
		}
		at, err := row.Time("authdate", zone)
		if err != nil {
			return err
		}
		if !at.IsZero() {
			add(branches.Answer{Login: row.Text("username"), Answer: answer, At: at, MAC: loginrule.ParseMAC(row.Text("callingstationid"))})
		}
	}
	return nil
}
