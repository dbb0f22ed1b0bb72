package mail

import (
	"regexp"
	"strings"

	gomail "github.com/wneessen/go-mail"

	"meridian/internal/send"
)

var (
	// enhancedCode finds the subject and the detail of a status code such as 5.1.1 (RFC 3463).
	enhancedCode = regexp.MustCompile(`\b[45]\d\d[ -]"?#?[45]\.(\d{1,3}\.\d{1,3})\b`)
	// ofRecipient leaves out 1.7 and 1.8, which are about the sender, and private codes such as Microsoft's 2.252.
	ofRecipient = regexp.MustCompile(`^(1\.([0-46]|10)|2\.[0-4])$`)
	// ofContent is a message that is too large, or whose content cannot be converted.
	ofContent = regexp.MustCompile(`^(3\.4|6\.\d+)$`)
	// ofSender finds the sender's faults that have a recipient's code. Postfix has 5.1.0 for an unknown sender, and
	// Microsoft 365 has 5.2.0 and 5.2.2 for the limits of the sender's own mailbox.
	ofSender = regexp.MustCompile(`\bsender\b|storedrv\.submission`)
	// noMailbox is how servers without enhanced codes, such as Exim, refuse a recipient.
	noMailbox = regexp.MustCompile(`(no such|unknown|invalid) (user|mailbox|recipient|local part)|unroute?able address|` +
		`(user|mailbox|recipient) (is )?(unknown|not found|unavailable|disabled|full|does not exist)`)
)

// classify returns send.ErrRejected if a refusal is the recipient's fault for good, and send.ErrDeferred if it concerns
// only this message. It returns nil for all others, such as a refusal to relay, which an admin can put right.
func classify(failure *gomail.SendError, to []string) error {
	text, _, _ := strings.Cut(strings.ToLower(failure.Error()), ", affected ") // the library's own words follow
	code := failure.ErrorCode()
	for _, address := range to { // its words are not the server's
		text = strings.ReplaceAll(text, strings.ToLower(address), "")
	}
	if code == 0 || code == 421 || failure.Reason == gomail.ErrSMTPMailFrom || ofSender.MatchString(text) {
		return nil
	}
	var recipient, content bool
	if m := enhancedCode.FindStringSubmatch(text); m != nil {
		recipient, content = ofRecipient.MatchString(m[1]), ofContent.MatchString(m[1])
	} else if failure.Reason == gomail.ErrSMTPRcptTo {
		recipient = noMailbox.MatchString(text) || code == 450 || code == 451
	} else {
		content = code == 552
	}
	switch {
	case recipient && code >= 500:
		return send.ErrRejected
	case recipient || content:
		return send.ErrDeferred
	}
	return nil
}
