package mailin

import (
	"regexp"
	"strings"
)

// Limits of a delivery status notification. The part beyond them is not read.
const (
	maxStatus   = 64 << 10
	maxFailures = 20
)

// Failure is a recipient that a delivery status notification (RFC 3464) reports as failed for good.
type Failure struct {
	Recipient  string
	Status     string // such as 5.1.1
	Diagnostic string // the refusing server's words, if any
}

var (
	blankLine       = regexp.MustCompile(`\n\r?\n`)
	permanentStatus = regexp.MustCompile(`^5\.\d{1,3}\.\d{1,3}\b`)
	failedAction    = regexp.MustCompile(`(?i)^failed\b`)
)

// deliveryStatus collects the failures of a status part, which has a group of header fields for each recipient.
func (p *parser) deliveryStatus(data []byte) {
	for _, group := range blankLine.Split(string(data[:min(len(data), maxStatus)]), -1) {
		h, _ := new(parser).header([]byte(strings.TrimLeft(group, "\r\n")))
		_, recipient, _ := strings.Cut(h.Get("Final-Recipient"), ";") // after the address's type
		f := Failure{address(recipient), permanentStatus.FindString(h.Get("Status")), p.words(h.Get("Diagnostic-Code"))}
		if failedAction.MatchString(h.Get("Action")) && f.Recipient != "" && f.Status != "" && len(p.Failures) < maxFailures {
			p.Failures = append(p.Failures, f)
		}
	}
}
