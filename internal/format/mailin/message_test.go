package mailin_test

import (
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"

	"meridian/internal/format/bounded/boundedtest"
	"meridian/internal/format/mailin"
)

type message = mailin.Message

const mixed = "Content-Type: multipart/mixed; boundary=--=_b\n\n----=_b\nContent-Type: multipart/alternative; boundary=c\n\n" +
	"--c\n\nplain\n--c\nContent-Type: text/html\n\n<b>rich</b>\n--c--\n----=_b\n" +
	"Content-Type: text/plain; charset=koi8-r; name=\"=?koi8-r?Q?=C4=C1.txt?=\"\nContent-Transfer-Encoding: base64\n\nxME="

var samples = map[string]message{
	"From: =?koi8-r?B?4c7OwQ==?= <anna@example.net>\nSubject: =?koi8-r?B?8NLJ18XU?=\nContent-Type: text/plain; charset=windows-1251\n\n\xcd\xe5\xf2": {
		From: "anna@example.net", Subject: "Привет", Text: "Нет"},
	"Subject: =?iso-8859-6?Q?=E5=D1=CD=C8=C7?=\nContent-Type: text/plain; charset=cp1256\nContent-Transfer-Encoding: quoted-printable\n\n=E3=D1=CD=\n=C8=C7": {
		Subject: "مرحبا", Text: "مرحبا"},
	"Content-Type: text/plain; charset=cp866\n\n\x84\xa0":              {Text: "Да"},
	"From: Doe, J. <j@example.net>\nSubject: \xc4\xe0\n\n\xcd\xe5\xf2": {From: "j@example.net", Subject: "Да", Text: "Нет", Guessed: true},
	"From: \"boss@example.net\" <eve@example.org>\n\na\x00b":           {From: "eve@example.org", Text: "ab"},
	"From j@example.net Mon Mar  1 12:00:00 2027\nSubject: a\n b\n\nc": {Subject: "a b", Text: "c"},
	"Content-Type: text/html\n\n<meta charset=koi8-r><style>p{}</style><p>\xe4\xc1 &amp;\n" +
		" <a href='https://example.net'>so</a><script>x()</script><li>one<blockquote>old<br>text": {
		Text: "Да & so (https://example.net)\n- one\n> old\n> text"},
	mixed + "\n----=_b--\n": {Text: "plain", Files: []mailin.File{{Name: "да.txt", Data: []byte("\xc4\xc1")}}},
	mixed:                   {Text: "plain", Incomplete: true},
	"Content-Type: multipart/mixed; boundary=b\n\nno parts": {Incomplete: true},
	"not a message":                              {Incomplete: true},
	"Auto-Submitted: no (a person)\n\n":          {},
	"Auto-Submitted: Auto-Replied; x=y\n\n":      {Origin: mailin.AutoReply},
	"Return-Path: <>\n\n":                        {Origin: mailin.AutoReply},
	"Auto-Submitted: auto-generated\n\n":         {Origin: mailin.Bulk},
	"List-Id: <news.example.net>\n\n":            {Origin: mailin.Bulk},
	"From: MAILER-DAEMON@example.net (Mail)\n\n": {From: "MAILER-DAEMON@example.net", Origin: mailin.Bounce},
}

func TestParse(t *testing.T) {
	for raw, want := range samples {
		for _, end := range []string{"\n", "\r\n"} {
			if got := mailin.Parse([]byte(strings.ReplaceAll(raw, "\n", end)), "windows-1251"); !reflect.DeepEqual(got, want) {
				t.Errorf("%q:\n got %+v\nwant %+v", raw, got, want)
			}
		}
	}
}

func TestAnOversizedMessageKeepsItsText(t *testing.T) {
	raw := "Content-Type: multipart/mixed; boundary=b\n\n--b\n\nsee the film\n--b\nContent-Type: video/mp4\n\n" +
		strings.Repeat("x", mailin.MaxSize) + "\n--b--\n"
	if got := mailin.Parse([]byte(raw), ""); got.Text != "see the film" || !got.Incomplete || len(got.Files) > 0 {
		t.Errorf("text %.50q, incomplete %v, %d files", got.Text, got.Incomplete, len(got.Files))
	}
}

func TestTrimQuote(t *testing.T) {
	for _, history := range []string{
		"On Mon, 1 Mar 2027 at 12:00, Support <help@example.net> wrote:\n\n> old\n>\n> text",
		"On Mon, 1 Mar 2027 at 12:00, Support <help@example.net>\nwrote:\n> old",
		"пн, 1 мар. 2027 г. в 12:00, Поддержка <\nhelp@example.net>:\n> old",
		"في الاثنين، 1 مارس 2027 كتب الدعم:\n> old",
		"-----Original Message-----\nold",
		"________________\nОт: Поддержка <help@example.net>\nОтправлено: 1 марта\n\nold",
	} {
		if got := mailin.TrimQuote("Room 12\n" + history); got != "Room 12" {
			t.Errorf("%q left %q", history, got)
		}
	}
	for _, text := range []string{"> Which light?\nRed.\n> Since when?\nNoon.", "> only a quotation", "It was down\nFrom: 10:00\nDate: today", "Hi\n--\nAnna"} {
		if got := mailin.TrimQuote(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func FuzzParse(f *testing.F) {
	for raw := range samples {
		f.Add([]byte(raw))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		m := mailin.Parse(raw, "")
		own := mailin.TrimQuote(m.Text)
		if all := m.From + m.Subject + m.Text + own; !utf8.ValidString(all) || strings.ContainsAny(all, "\x00\r") || strings.Contains(m.From+m.Subject, "\n") {
			t.Errorf("unclean text: %+v", m)
		}
		if own == "" && m.Text != "" {
			t.Errorf("nothing is left of %q", m.Text)
		}
	})
}

func TestAPartWithAnEndlessHeaderEndsTheMessage(t *testing.T) {
	if m := mailin.Parse([]byte(boundedtest.Mail()), ""); !m.Incomplete || m.Text != "first" {
		t.Errorf("got %+v", m)
	}
}
