package mailbox

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/support/tickets"
	"meridian/internal/format/mailin"
)

// Limits that end a mail loop or a flood. A message above one fails with the problem TooMany.
const (
	MaxTicketsPerSender = 5   // in 24 hours; well below tickets.MaxPerDay, so that a forger cannot use that up
	MaxRepliesPerSender = 50  // in 24 hours
	MaxStrangersPerHour = 200 // tickets of unknown senders
)

// Raw is an e-mail as a mail server delivers it.
type Raw struct {
	Raw []byte `doc:"The message (RFC 5322) in base64." json:"raw"`
}

func (s *service) deliver(ctx context.Context, tx store.Tx, c *api.Call, in Raw) (Received, error) {
	if len(in.Raw) == 0 {
		return Received{}, fault.Bad("raw", "", "this field is required", "fill it in")
	}
	b, err := load(ctx, tx)
	if err != nil {
		return Received{}, err
	}
	out, err := s.receive(ctx, tx, in.Raw, mailin.Parse(in.Raw, b.Settings.Charset), &b.Settings)
	c.Object, out.Sender, out.Subject = "mailbox", "", ""
	return out, err
}

// identity is the same for two deliveries of a message, whose Received fields differ. A Message-ID alone would not
// do, because some programs repeat theirs.
func (s *service) identity(raw []byte, m *mailin.Message) (string, error) {
	fields := [][]byte{raw}
	if m.ID != "" {
		fields = [][]byte{[]byte(m.ID), []byte(m.Date), []byte(m.From), []byte(m.Subject), []byte(m.Text)}
		for _, f := range m.Files {
			fields = append(fields, f.Data)
		}
	}
	sum, err := s.DataKey.Sum("mailbox message", fields...)
	return hex.EncodeToString(sum), err
}

// receive files a message once, and logs the outcome. A message that failed is tried again.
func (s *service) receive(ctx context.Context, tx store.Tx, raw []byte, m mailin.Message, c *Settings) (Received, error) {
	id, err := s.identity(raw, &m)
	if err != nil {
		return Received{}, err
	}
	if before, err := s.entries(ctx, tx, `id = $1 AND outcome <> $2`, id, Failed); err != nil {
		return Received{}, err
	} else if len(before) > 0 {
		return before[0], nil
	}
	sender, err := s.senderHash(m.From)
	if err != nil {
		return Received{}, err
	}
	e := entry{Received: Received{ID: id, ReceivedAt: s.Now(), Subject: cut(hideTokens(m.Subject), tickets.MaxSubject)}, SenderHash: sender}
	if m.From != "" {
		owners, err := s.people.ByEmail(ctx, tx, m.From)
		if err != nil {
			return Received{}, err
		}
		if e.Sender = normal.MaskEmail(m.From); len(owners) == 1 {
			e.Customer = owners[0]
		}
	}
	e.Ticket = s.ticketOf(&m)
	switch {
	case m.Origin == mailin.Bounce:
		e.Outcome = Bounced
		if err := s.notify.TakeBounce(ctx, tx, &m); err != nil {
			return Received{}, err
		}
	case m.Origin == mailin.AutoReply, FindToken(s.DataKey, ReplyToken, m.ID) != "": // the latter is one of ours
		e.Outcome = Ignored
	case m.From == "":
		e.Outcome, e.Problem = Failed, Unreadable
	default:
		if err := s.file(ctx, tx, &m, &e); err != nil {
			return Received{}, err
		}
	}
	if e.Outcome == Opened && m.Origin == mailin.Person && !strings.EqualFold(m.From, c.Address) {
		if err := s.tell(ctx, tx, tickets.Change{Kind: tickets.EventOpened, Ticket: e.Ticket, Customer: e.Customer}); err != nil {
			return Received{}, err
		}
	}
	return e.Received, s.record(ctx, tx, &e)
}

// ticketOf finds the ticket that a message answers. A bounce has the original message as an attachment.
func (s *service) ticketOf(m *mailin.Message) string {
	text := m.References + "\n" + m.Text
	if m.Origin == mailin.Bounce {
		for _, f := range m.Files {
			text += "\n" + string(f.Data[:min(len(f.Data), 16<<10)])
		}
	}
	return FindToken(s.DataKey, ReplyToken, text)
}

// refused reports whether trying again at once would fail in the same way.
func refused(err error) bool {
	return slices.ContainsFunc([]fault.Code{fault.Invalid, fault.NotFound, fault.Conflict, fault.TooLarge,
		fault.Throttled}, func(c fault.Code) bool { return fault.Is(err, c) })
}

// file adds a message to its ticket. If it has none, or that one takes no more, it opens a ticket.
func (s *service) file(ctx context.Context, tx store.Tx, m *mailin.Message, e *entry) error {
	recent, err := db.Row[struct{ Opened, Replied, Strangers int64 }](ctx, tx, "count recent e-mail", `
		SELECT count(*) FILTER (WHERE outcome = 'opened') AS opened, count(*) FILTER (WHERE outcome = 'replied') AS replied,
			(SELECT count(*) FROM mailbox_messages WHERE outcome = 'opened' AND received_at > $3 AND customer = '') AS strangers
		FROM mailbox_messages WHERE sender_hash = $1 AND received_at > $2`, e.SenderHash, e.ReceivedAt.Add(-24*time.Hour), e.ReceivedAt.Add(-time.Hour))
	if err != nil {
		return err
	}
	if e.Ticket != "" && recent.Replied < MaxRepliesPerSender {
		e.Outcome = Replied
		if err := e.write(m, mailin.TrimQuote(m.Text), func(text string, files []tickets.File) error {
			_, err := s.tickets.Reply(ctx, tx, tickets.Sender(), e.Ticket, tickets.Reply{Text: text, Files: files})
			return err
		}); !refused(err) {
			return err
		}
		e.Ticket = ""
	}
	if e.Ticket != "" || recent.Opened >= MaxTicketsPerSender || e.Customer == "" && recent.Strangers >= MaxStrangersPerHour {
		e.Outcome, e.Problem = Failed, TooMany
		return nil
	}
	err = e.write(m, m.Text, func(text string, files []tickets.File) error {
		firstLine, _, _ := strings.Cut(text, "\n")
		in := tickets.NewTicket{Customer: e.Customer, Channel: tickets.ByEmail, Subject: cmp.Or(e.Subject, cut(firstLine, 80)), Text: text, Files: files}
		if e.Customer == "" {
			in.Sender = m.From
		}
		t, err := s.tickets.Open(ctx, tx, tickets.Sender(), in)
		e.Outcome, e.Ticket = Opened, t.ID
		return err
	})
	if !refused(err) {
		return err
	}
	if e.Outcome, e.Problem = Failed, Unreadable; fault.Is(err, fault.Throttled) {
		e.Problem = TooMany
	}
	return nil
}

// write passes as much of a message to put as a ticket takes, and notes the problem if that is not all.
func (e *entry) write(m *mailin.Message, text string, put func(text string, files []tickets.File) error) error {
	text = cmp.Or(hideTokens(text), e.Subject, "…")
	var files []tickets.File
	room, kept := tickets.MaxFileBytes, cut(text, tickets.MaxText)
	for _, f := range m.Files {
		if len(files) < tickets.MaxFiles && len(f.Data) <= room {
			files, room = append(files, tickets.File(f)), room-len(f.Data)
		}
	}
	err := put(kept, files)
	if refused(err) && len(files) > 0 {
		files, err = nil, put(kept, nil)
	}
	switch {
	case m.Incomplete || kept != text:
		e.Problem = Incomplete
	case len(files) < len(m.Files):
		e.Problem = FilesLeftOut
	case m.Guessed:
		e.Problem = CharsetAssumed
	default:
		e.Problem = ""
	}
	return err
}

func cut(text string, characters int) string {
	if runes := []rune(text); len(runes) > characters {
		return string(runes[:characters-1]) + "…"
	}
	return text
}
