package mail

import (
	"fmt"
	"regexp"
	"strings"

	gomail "github.com/wneessen/go-mail"

	"meridian/internal/send"
)

// ErrBadAddress is a send.ErrRejected that holds for every message to the address.
var ErrBadAddress = fmt.Errorf("%w", send.ErrRejected)

var (
	// deadAddress is an unknown mailbox or domain, bad syntax, a mailbox that has moved or is disabled (RFC 3463), or a
	// domain that takes no mail (RFC 7505).
	deadAddress = regexp.MustCompile(`^5\.(1\.([1236]|10)|2\.1)$`)
	// vagueStatus leaves the reason to the text.
	vagueStatus = regexp.MustCompile(`^(5\.[015]\.0)?$`)
	deadMailbox = regexp.MustCompile(`(no such|unknown|invalid) (user|mailbox|recipient|local part)|` +
		`(user|mailbox|recipient) (is )?(unknown|not found|disabled|does not exist)|5\.5\.0 .*mailbox unavailable|` +
		`user doesn't have an? (\S+ )?account|resolver\.adr\.(ex)?recip(ient)?notfound`) // Yahoo's and Microsoft's
	// noSuchHost is Postfix's text for a name that does not exist. A server's failure and missing records have others.
	noSuchHost = regexp.MustCompile(`: host not found\s*$`)
	// otherCause finds the causes that an admin or time can put right, whatever status they come with.
	otherCause = regexp.MustCompile(`relay(ing)? (access |is )?(denied|not)|to relay|authenticat|polic(y|ies)|spam|` +
		`blocked|(black|block) ?list|quota|\b(full|rate)\b`)
)

// BlamesAddress reports whether a permanent failure means that the address takes no mail from anybody. status is an
// enhanced code such as 5.1.1, or empty. A doubtful case is false, because one wrong setting fails for every address.
func BlamesAddress(address, status, reply string) bool {
	address = strings.ToLower(address)
	reply = strings.ReplaceAll(strings.ToLower(reply), address, "")                               // its words are not the server's
	if m := enhancedCode.FindStringSubmatch(reply); m != nil && vagueStatus.MatchString(status) { // Exim always writes 5.0.0
		status = "5." + m[1]
	}
	switch {
	case ofSender.MatchString(reply) || otherCause.MatchString(reply):
		return false
	case status == "5.4.4": // no route, which counts only if it is the recipient's domain that was not found
		_, domain, _ := strings.Cut(address, "@")
		unknown := strings.Contains(reply, "name="+domain+" ") && noSuchHost.MatchString(reply)
		return unknown || strings.Contains(reply, "invalid domain")
	case status == "5.4.1": // Microsoft 365 checks its directory before it accepts a recipient
		return strings.Contains(reply, "recipient address rejected: access denied")
	}
	return deadAddress.MatchString(status) || vagueStatus.MatchString(status) && deadMailbox.MatchString(reply)
}

// refusesAddress reports whether a permanent refusal is a reply to RCPT that blames the only recipient.
func refusesAddress(failure *gomail.SendError, to []string) bool {
	if failure.Reason != gomail.ErrSMTPRcptTo || len(to) != 1 {
		return false
	}
	reply, _, _ := strings.Cut(failure.Error(), ", affected ") // the library's own words follow
	return BlamesAddress(to[0], "", reply)
}
