// Package mailin reads incoming e-mail: it fetches messages by IMAP, and turns each into plain text and files.
// It knows no billing.
package mailin

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"mime"
	"net/mail"
	"regexp"
	"slices"
	"strings"

	"github.com/emersion/go-message"
	"github.com/emersion/go-message/textproto"
)

// Limits of one message. The part beyond them is left out, and the message is Incomplete.
const (
	MaxSize       = 16 << 20
	maxHeader     = 256 << 10
	maxBody       = 1 << 20 // of all text and HTML together
	maxParts      = 100
	maxPartHeader = 64 << 10 // with the text before the first part
	maxDepth      = 10
)

// Origin says who or what wrote a message.
type Origin string

// Origins.
const (
	Person    Origin = ""
	Bulk      Origin = "bulk"       // a program or a mailing list, which must get no automatic response
	AutoReply Origin = "auto_reply" // such as an out-of-office notice
	Bounce    Origin = "bounce"
)

// Message is a decoded e-mail. Its texts are valid UTF-8 without control characters.
type Message struct {
	ID, Date   string
	From       string // the address alone, which anybody can forge; empty if there is none
	References string // In-Reply-To and References
	Subject    string
	Text       string
	Files      []File
	Origin     Origin
	Failures   []Failure // of a bounce, which anybody can forge
	Incomplete bool      // a part was damaged or beyond a limit
	Guessed    bool      // a text named no usable charset, and was read in the fallback
}

// File is an attachment.
type File struct {
	Name string
	Data []byte
}

type parser struct {
	Message
	fallback     string
	parts, bytes int
}

// Parse reads as much of a message as it can. fallback is the charset of text that names none and is not UTF-8.
func Parse(raw []byte, fallback string) Message {
	p := parser{fallback: fallback}
	if len(raw) > MaxSize {
		raw, p.Incomplete = raw[:MaxSize], true
	}
	h, body := p.header(bytes.TrimLeft(bytes.TrimPrefix(raw, []byte("\ufeff")), "\r\n"))
	if _, params := mediaType(h.Get("Content-Type")); legacy(params["charset"]) != nil {
		p.fallback = params["charset"]
	}
	p.ID, p.Date, p.Subject = p.words(h.Get("Message-Id")), p.words(h.Get("Date")), p.words(h.Get("Subject"))
	p.From, p.References = address(h.Get("From")), p.words(h.Get("In-Reply-To")+" "+h.Get("References"))
	p.Origin = originOf(h, p.From)
	p.Text = tidy(p.part(h, bytes.NewReader(body), 0))
	return p.Message
}

var fieldStart = regexp.MustCompile(`^[!-9;-~]+[ \t]*:`)

// header splits a message. It skips lines that are no header fields, such as the first line of an mbox file.
func (p *parser) header(raw []byte) (h textproto.Header, body []byte) {
	var fields bytes.Buffer
	read := 0
	for line := range bytes.Lines(raw[:min(len(raw), maxHeader)]) {
		if read += len(line); len(bytes.TrimRight(line, "\r\n")) == 0 {
			break
		}
		if fieldStart.Match(line) || fields.Len() > 0 && (line[0] == ' ' || line[0] == '\t') {
			fields.Write(line)
		} else if !bytes.HasPrefix(line, []byte("From ")) {
			p.Incomplete = true
		}
	}
	fields.WriteString("\r\n\r\n")
	h, err := textproto.ReadHeader(bufio.NewReader(&fields))
	p.Incomplete = p.Incomplete || err != nil || read == maxHeader
	return h, raw[read:]
}

var bracketed = regexp.MustCompile(`<[^<>]*>\s*$`)

// address reads a From field, also if its display name is malformed.
func address(field string) string {
	for _, text := range []string{field, bracketed.FindString(field)} {
		list, err := mail.ParseAddressList(text)
		if err != nil || len(list) == 0 {
			continue
		}
		// An address that needs quotes could be read as another one when it is written again.
		if a := list[0].Address; len(a) <= 254 && a == tidy(a) && !strings.ContainsAny(a, " \t\"<>(),;:\\") && strings.Count(a, "@") == 1 {
			return a
		}
	}
	return ""
}

// originOf follows RFC 3834 and RFC 6522, and the fields that common programs set in their place.
func originOf(h textproto.Header, from string) Origin {
	word := func(field string) string {
		value, _, _ := strings.Cut(strings.ReplaceAll(h.Get(field), "(", ";"), ";")
		return strings.ToLower(strings.TrimSpace(value))
	}
	kind, params := mediaType(h.Get("Content-Type"))
	local, _, _ := strings.Cut(strings.ToLower(from), "@")
	auto, precedence := word("Auto-Submitted"), word("Precedence")
	switch {
	case strings.EqualFold(params["report-type"], "delivery-status"), local == "mailer-daemon", h.Has("X-Failed-Recipients"):
		return Bounce
	case auto == "auto-replied", precedence == "auto_reply", h.Has("X-Autoreply"), h.Has("X-Autorespond"), kind == "multipart/report",
		word("Return-Path") == "<>", auto != "" && auto != "no" && h.Has("In-Reply-To"):
		return AutoReply
	case auto != "" && auto != "no", slices.Contains([]string{"bulk", "junk", "list"}, precedence), h.Has("List-Id"),
		h.Has("X-Auto-Response-Suppress"), slices.Contains([]string{"noreply", "no-reply", "donotreply", "postmaster"}, local):
		return Bulk
	}
	return Person
}

var parameter = regexp.MustCompile(`;\s*([\w-]+)\s*=\s*(?:"([^"]*)"|([^;]*))`)

// mediaType reads Content-Type or Content-Disposition, also if a parameter lacks the quotes that it needs.
func mediaType(field string) (kind string, params map[string]string) {
	kind, params, err := mime.ParseMediaType(field)
	if err == nil {
		return kind, params
	}
	params = map[string]string{}
	for _, m := range parameter.FindAllStringSubmatch(field, 20) {
		params[strings.ToLower(m[1])] = m[2] + strings.TrimSpace(m[3])
	}
	kind, _, _ = strings.Cut(field, ";")
	return strings.ToLower(strings.TrimSpace(kind)), params
}

// part returns the text of a MIME part, and collects its files.
func (p *parser) part(h textproto.Header, body io.Reader, depth int) string {
	kind, params := mediaType(cmp.Or(h.Get("Content-Type"), "text/plain"))
	if strings.HasPrefix(kind, "multipart/") {
		return p.multipart(kind, body, params["boundary"], depth)
	}
	var transfer message.Header // without the charset, so that an attached text keeps its bytes
	transfer.Set("Content-Transfer-Encoding", h.Get("Content-Transfer-Encoding"))
	entity, unknown := message.New(transfer, body)
	data, err := io.ReadAll(entity.Body)
	damaged := unknown != nil || err != nil
	p.Incomplete = p.Incomplete || damaged

	if p.Origin == Bounce && (kind == "message/delivery-status" || kind == "message/global-delivery-status") {
		p.deliveryStatus(data)
	}
	disposition, more := mediaType(h.Get("Content-Disposition"))
	name := p.words(cmp.Or(more["filename"], params["name"]))
	if kind != "text/plain" && kind != "text/html" || disposition == "attachment" || name != "" {
		if !damaged && len(data) > 0 && !strings.HasSuffix(kind, "-signature") {
			p.Files = append(p.Files, File{cmp.Or(name, "attachment"+extensions[kind]), data})
		}
		return ""
	}
	if p.bytes+len(data) > maxBody {
		data, p.Incomplete = data[:maxBody-p.bytes], true
	}
	if p.bytes += len(data); kind == "text/html" {
		return htmlText(p.decode(data, cmp.Or(params["charset"], metaCharset(data))))
	}
	return p.decode(data, params["charset"])
}

var extensions = map[string]string{
	"image/png": ".png", "image/jpeg": ".jpg", "image/gif": ".gif", "application/pdf": ".pdf", "message/rfc822": ".eml",
	"text/plain": ".txt",
}

func (p *parser) multipart(kind string, body io.Reader, boundary string, depth int) string {
	var texts []string
	source := &io.LimitedReader{R: body} // the library reads a part's header without a limit
	parts := textproto.NewMultipartReader(source, boundary)
	for {
		source.N = maxPartHeader
		part, err := parts.NextPart()
		if p.parts++; err != nil || source.N == 0 || p.parts > maxParts || depth >= maxDepth {
			p.Incomplete = p.Incomplete || !errors.Is(err, io.EOF) || source.N == 0
			return strings.Join(texts, "\n\n")
		}
		source.N = MaxSize
		// The plainest alternative comes first (RFC 2046).
		if text := p.part(part.Header, part, depth+1); strings.TrimSpace(text) != "" && (kind != "multipart/alternative" || len(texts) == 0) {
			texts = append(texts, text)
		}
		_, _ = io.Copy(io.Discard, part) // NextPart meets the same error
	}
}
