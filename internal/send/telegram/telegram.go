// Package telegram is a client of the four Bot API methods that Meridian needs. Package send explains its errors.
//
// The caller keeps the offset of Updates, so that it can store it with what the updates changed.
package telegram

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"

	"meridian/internal/format/bounded"
	"meridian/internal/send"
)

// DefaultURL is Telegram's own Bot API server.
const DefaultURL = "https://api.telegram.org"

// Limits of the Bot API, in UTF-16 code units. Longer texts are cut.
const (
	MaxText    = 4096
	MaxCaption = 1024
)

// Bot is a bot's credentials.
type Bot struct {
	Token   string        // from @BotFather
	URL     string        // of the Bot API server; default: DefaultURL
	Timeout time.Duration // of one call; default: send.DefaultTimeout
}

var tokenForm = regexp.MustCompile(`^[0-9]+:[A-Za-z0-9_-]+$`)

// Validate reports everything that is wrong with the credentials.
func (b Bot) Validate() error {
	var errs []error
	if !tokenForm.MatchString(b.Token) {
		errs = append(errs, send.BadField("token", "is not a bot token", "copy it from @BotFather, like 123456:ABC-def"))
	}
	if u, err := url.Parse(cmp.Or(b.URL, DefaultURL)); err != nil || u.Host == "" || u.User != nil ||
		u.RawQuery != "" || u.Scheme != "http" && u.Scheme != "https" {
		errs = append(errs, send.BadField("url", "is not a Bot API server", "write it like "+DefaultURL))
	}
	return errors.Join(errs...)
}

// Send sends plain text to a chat: its number, or @name of a channel.
func (b Bot) Send(ctx context.Context, chat, text string) error {
	return b.form(ctx, "sendMessage", url.Values{"chat_id": {chat}, "text": {cut(text, MaxText)}}, nil)
}

// SendFile sends a file with a plain-text caption.
func (b Bot) SendFile(ctx context.Context, chat, caption, name string, data []byte) error {
	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	file, err := w.CreateFormFile("document", send.Quote(name))
	if err == nil {
		_, err = file.Write(data)
	}
	if err = errors.Join(err, w.WriteField("chat_id", chat), w.WriteField("caption", cut(caption, MaxCaption)), w.Close()); err != nil {
		return fmt.Errorf("encode the file: %w", err)
	}
	return b.call(ctx, "sendDocument", w.FormDataContentType(), body.Bytes(), nil)
}

// Username returns the bot's name, without the @. It proves that the token works.
func (b Bot) Username(ctx context.Context) (string, error) {
	var me struct{ Username string }
	err := b.form(ctx, "getMe", nil, &me)
	return me.Username, err
}

// Update is something that the bot received. Chat and Text are empty unless it is a message in a private chat.
type Update struct {
	ID   int64
	Chat string
	Text string
}

// Updates returns up to 100 updates from offset on, without waiting. Telegram forgets the earlier ones.
func (b Bot) Updates(ctx context.Context, offset int64) ([]Update, error) {
	var list []struct {
		ID      int64 `json:"update_id"`
		Message struct {
			Text string
			Chat struct {
				ID   int64
				Type string
			}
		}
	}
	if err := b.form(ctx, "getUpdates", url.Values{"offset": {strconv.FormatInt(offset, 10)}, "limit": {"25"},
		"allowed_updates": {`["message"]`}}, &list); err != nil {
		return nil, err
	}
	out := make([]Update, len(list))
	for i, u := range list {
		out[i].ID = u.ID
		if u.Message.Chat.Type == "private" {
			out[i].Chat, out[i].Text = strconv.FormatInt(u.Message.Chat.ID, 10), u.Message.Text
		}
	}
	return out, nil
}

func (b Bot) form(ctx context.Context, method string, values url.Values, result any) error {
	return b.call(ctx, method, "application/x-www-form-urlencoded", []byte(values.Encode()), result)
}

func (b Bot) call(ctx context.Context, method, contentType string, body []byte, result any) error {
	if err := b.Validate(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(b.Timeout, send.DefaultTimeout))
	defer cancel()
	address := strings.TrimSuffix(cmp.Or(b.URL, DefaultURL), "/") + "/bot" + b.Token + "/" + method
	response, err := send.HTTP(ctx, http.MethodPost, address, http.Header{"Content-Type": {contentType}}, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("call Telegram: %w", err)
	}
	var reply struct {
		OK          bool
		Description string
		Result      json.RawMessage
		Parameters  struct {
			RetryAfter int64 `json:"retry_after"`
		}
	}
	status, wait := response.Status, send.SecondsToWait(response.Header)
	if bounded.JSON(response.Body, &reply) != nil {
		return send.Later(fmt.Errorf("call Telegram: HTTP %d with a body that is not the Bot API's", status), wait)
	}
	why := send.Quote(strings.ReplaceAll(reply.Description, b.Token, "…"))
	switch {
	case status == http.StatusBadRequest || status == http.StatusForbidden: // no such chat, or the user blocked the bot
		return fmt.Errorf("%w by Telegram: %s", send.ErrRejected, why)
	case !reply.OK:
		return send.Later(fmt.Errorf("call Telegram: HTTP %d: %s", status, why), max(wait, reply.Parameters.RetryAfter))
	case result != nil:
		return bounded.JSON(reply.Result, result)
	}
	return nil
}

// cut shortens text to a number of UTF-16 code units.
func cut(text string, limit int) string {
	if len(utf16.Encode([]rune(text))) <= limit {
		return text
	}
	for i, r := range text {
		if limit -= utf16.RuneLen(r); limit < 1 {
			return text[:i] + "…"
		}
	}
	return text
}
