package mailin

import (
	"bytes"
	"cmp"
	"io"
	"mime"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/html"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
)

// legacy returns a known charset other than UTF-8 and ASCII, or nil.
func legacy(name string) encoding.Encoding {
	if slices.Contains([]string{"utf-8", "utf8", "us-ascii", "ascii"}, strings.ToLower(name)) {
		return nil
	}
	found, _ := htmlindex.Get(name) // nil if it is unknown
	return found
}

func (p *parser) decode(data []byte, charset string) string {
	codec := legacy(charset)
	if codec == nil && !utf8.Valid(data) && !strings.EqualFold(charset, "utf-8") {
		codec, p.Guessed = legacy(cmp.Or(p.fallback, "windows-1252")), true
	}
	if codec != nil {
		if decoded, err := codec.NewDecoder().Bytes(data); err == nil {
			data = decoded
		}
	}
	return string(data)
}

// words decodes a header field (RFC 2047) into one line.
func (p *parser) words(field string) string {
	decoder := mime.WordDecoder{CharsetReader: func(charset string, r io.Reader) (io.Reader, error) {
		data, err := io.ReadAll(r)
		return strings.NewReader(p.decode(data, charset)), err
	}}
	field = p.decode([]byte(field), "")
	if decoded, err := decoder.DecodeHeader(field); err == nil {
		field = decoded
	}
	return strings.Join(strings.Fields(tidy(field)), " ")
}

var metaTag = regexp.MustCompile(`(?i)<meta[^>]+charset=["']?([\w-]+)`)

func metaCharset(page []byte) string {
	if m := metaTag.FindSubmatch(page[:min(len(page), 2048)]); m != nil {
		return string(m[1])
	}
	return ""
}

// tidy removes control characters, spaces at the ends of lines, and repeated empty lines.
func tidy(text string) string {
	text = strings.Map(func(r rune) rune {
		if r != '\n' && r != '\t' && unicode.IsControl(r) || r == '\ufeff' || unicode.Is(unicode.Bidi_Control, r) {
			return -1
		}
		return r
	}, text)
	var lines []string
	for line := range strings.Lines(text) {
		if line = strings.TrimRightFunc(line, unicode.IsSpace); line != "" || len(lines) > 0 && lines[len(lines)-1] != "" {
			lines = append(lines, line)
		}
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

// plainWriter collects the text of an HTML page.
type plainWriter struct {
	out    []byte
	quotes int    // open blockquote elements
	href   string // of the open link
	hidden bool
	pre    bool
}

// htmlText turns HTML into text. Quotations begin with >, and a link is followed by its address.
func htmlText(page string) string {
	var w plainWriter
	for z := html.NewTokenizer(strings.NewReader(page)); z.Next() != html.ErrorToken; {
		switch t := z.Token(); t.Type {
		case html.TextToken:
			if !w.hidden {
				w.write(t.Data)
			}
		case html.StartTagToken, html.EndTagToken, html.SelfClosingTagToken:
			w.tag(t, t.Type != html.EndTagToken)
		default:
		}
	}
	return string(w.out)
}

func (w *plainWriter) after(c byte) bool { return len(w.out) == 0 || w.out[len(w.out)-1] == c }

func (w *plainWriter) write(text string) {
	for _, r := range text {
		if unicode.IsSpace(r) && !w.pre {
			if r = ' '; w.after(' ') || w.after('\n') {
				continue
			}
		}
		if w.quotes > 0 && w.after('\n') {
			w.out = append(w.out, "> "...)
		}
		w.out = utf8.AppendRune(w.out, r)
	}
}

func (w *plainWriter) endLine() {
	if !w.after('\n') {
		w.out = append(w.out, '\n')
	}
}

func (w *plainWriter) tag(t html.Token, opens bool) {
	switch t.Data {
	case "script", "style", "title":
		w.hidden = opens
	case "br":
		w.out = append(w.out, '\n')
	case "td", "th":
		w.write(" ")
	case "p", "div", "tr", "hr", "h1", "h2", "h3", "h4", "h5", "h6", "table":
		w.endLine()
	case "pre":
		w.endLine()
		w.pre = opens
	case "li":
		if w.endLine(); opens {
			w.write("- ")
		}
	case "blockquote":
		if w.endLine(); opens {
			w.quotes++
		} else {
			w.quotes = max(w.quotes-1, 0)
		}
	case "a":
		if strings.HasPrefix(w.href, "http") && !bytes.HasSuffix(w.out, []byte(w.href)) {
			w.write(" (" + w.href + ")")
		}
		w.href = ""
		if i := slices.IndexFunc(t.Attr, func(a html.Attribute) bool { return a.Key == "href" }); i >= 0 {
			w.href = t.Attr[i].Val
		}
	}
}

var (
	// copiedHeader begins the unquoted copy of a message that Outlook and others put below a reply.
	copiedHeader = regexp.MustCompile(`(?mi)^(?:-{2,} ?(?:original message|исходное сообщение|الرسالة الأصلية) ?-{2,}$|` +
		`(?:_{5,}\n+)?\*?(?:from|от|من) ?:.*@.*\n\*?(?:sent|date|отправлено|дата|تم الإرسال|التاريخ) ?:)`)
	// attribution introduces a quotation: "On …, Support <help@example.net> wrote:". It may be wrapped once.
	attribution = regexp.MustCompile(`(?:\n(?:On .*\d.*|.*\d.*<)\n.*(?:@.*|wrote)|\n.*(?:@.*|wrote|пишет|написал.*|كتب.*)):$`)
)

// TrimQuote removes the history below a reply. It keeps quotations between answers, and a text that is all quotation.
func TrimQuote(text string) string {
	own := text
	if at := copiedHeader.FindStringIndex(own); at != nil {
		own = own[:at[0]]
	}
	signature := ""
	if at := strings.LastIndex(own, "\n--\n"); at >= 0 && !strings.Contains(own[at:], "\n>") {
		own, signature = own[:at], own[at:]
	}
	lines, quoted := strings.Split(own, "\n"), false
	for n := len(lines) - 1; n >= 0 && (lines[n] == "" || lines[n][0] == '>'); n-- {
		lines, quoted = lines[:n], quoted || lines[n] != ""
	}
	if own = strings.Join(lines, "\n"); quoted {
		own = attribution.ReplaceAllString("\n"+own, "")
	}
	if own = strings.TrimSpace(own); own == "" {
		return text
	}
	return own + strings.TrimRight(signature, "\n")
}
