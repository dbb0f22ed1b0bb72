package provider

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"meridian/internal/format/bounded"
)

// TooSmall is the code for an amount below the gateway's minimum.
const TooSmall = "amount_too_small"

// Error is a gateway's refusal of a request. It leaves out the gateway's message, which may quote the key.
type Error struct {
	Status    int
	Code      string // a sentence, if the gateway has no codes
	Parameter string
}

func (e *Error) Error() string {
	text := fmt.Sprintf("the gateway answered with status %d", e.Status)
	if e.Code != "" {
		text += ", " + e.Code
	}
	if e.Parameter != "" {
		text += ", parameter " + e.Parameter
	}
	switch {
	case e.Status == http.StatusUnauthorized, e.Status == http.StatusForbidden:
		return text + ": check the keys and their permissions"
	case strings.HasPrefix(e.Parameter, "receipt"):
		return text + ": check the VAT of receipts (receipt_vat) and the customer's e-mail address"
	}
	return text
}

// HasCode reports whether err is a refusal with this code.
func HasCode(err error, code string) bool {
	var e *Error
	return errors.As(err, &e) && e.Code == code
}

// fields is a JSON object.
type fields map[string]any

// text returns a field as it was written.
func (t fields) text(path string) string {
	var value any = map[string]any(t)
	for name := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	if value == nil {
		return ""
	}
	return fmt.Sprint(value)
}

// invalid returns the path of the first field that has a list of complaints.
func (t fields) invalid() string {
	for _, name := range slices.Sorted(maps.Keys(t)) {
		switch value := t[name].(type) {
		case []any:
			return name
		case map[string]any:
			if inner := fields(value).invalid(); inner != "" {
				return name + "." + inner
			}
		}
	}
	return ""
}

var printable = regexp.MustCompile(`^[ -~\x{2019}]{1,200}$`)

// refusal reads the error formats that gateways commonly use.
func (c Config) refusal(status int, answer []byte) *Error {
	var body fields
	_ = bounded.JSON(answer, &body) // a proxy's error page has only its status
	safe := func(text string) string {
		quoted := func(secret string) bool { return secret != "" && strings.Contains(text, secret) }
		if !printable.MatchString(text) || quoted(c.SecretKey) || quoted(c.APIKey) {
			return ""
		}
		return text
	}
	return &Error{Status: status,
		Code:      safe(cmp.Or(body.text("error.code"), body.text("error.type"), body.text("code"), body.text("detail"))),
		Parameter: safe(cmp.Or(body.text("error.param"), body.text("parameter"), body.invalid()))}
}
