package support

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"
	"time"
)

// filter takes personal data out of logs. No pattern can recognise a login or a name, so it works
// the other way round: it keeps times, short numbers, values of the configuration, and the words of
// the program's own messages. Anything else becomes a pseudonym, the same throughout one bundle.
type filter struct {
	key    []byte
	words  map[string]bool
	tokens map[string]bool
}

var (
	token      = regexp.MustCompile(`[^\s"'=,;()\[\]{}<>\\]+`)
	sourceLine = regexp.MustCompile(`^[\w@./-]+\.go:\d+$`)
)

// maxDigits is the longest number that stays. Phone and account numbers are longer.
const maxDigits = 5

func newFilter(program []byte) *filter {
	f := &filter{key: []byte(rand.Text()), words: map[string]bool{}, tokens: map[string]bool{}}
	for word := range bytes.SplitSeq(program, []byte(" ")) {
		if word = bytes.TrimRight(word, ":,.;"); len(word) <= 20 && isLower(word) {
			f.words[string(word)] = true
		}
	}
	f.allow("DEBUG INFO WARN ERROR msg err GET POST PUT DELETE SQLSTATE API NAS RADIUS TLS EOF CoA Raft v1 tcp udp rpc desc")
	return f
}

func isLower(word []byte) bool {
	return len(word) > 0 && !bytes.ContainsFunc(word, func(c rune) bool { return c < 'a' || c > 'z' })
}

// allow keeps the tokens of a text that holds no personal data.
func (f *filter) allow(text string) {
	for _, t := range token.FindAllString(text, -1) {
		f.tokens[strings.TrimRight(t, ":.")] = true
	}
}

func (f *filter) apply(text string) string {
	return token.ReplaceAllStringFunc(text, func(t string) string {
		core := strings.Trim(t, ":.")
		if f.keeps(core) {
			return t
		}
		mac := hmac.New(sha256.New, f.key)
		mac.Write([]byte(core))
		return strings.Replace(t, core, "#"+hex.EncodeToString(mac.Sum(nil)[:4]), 1)
	})
}

func (f *filter) keeps(t string) bool {
	if _, err := time.Parse(time.RFC3339Nano, t); err == nil || f.tokens[t] || sourceLine.MatchString(t) {
		return true
	}
	if _, err := time.ParseDuration(t); err == nil {
		return true
	}
	numbers := 0
	for part := range strings.FieldsFuncSeq(t, func(c rune) bool { return strings.ContainsRune("._-/:", c) }) {
		if strings.Trim(part, "0123456789") == "" && len(part) <= maxDigits {
			numbers++
		} else if !f.words[part] && !f.tokens[part] {
			return false
		}
	}
	return numbers <= 1 && !strings.Contains(t, "::") // more would be an address
}
