package partners

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"meridian/internal/format/bounded"
	"meridian/internal/send/webhook"
)

const (
	timeout     = 15 * time.Second // of one request
	maxResponse = 4 << 20
	maxError    = 300     // bytes of an error that are kept
	maxRevision = 1 << 53 // any JSON reader keeps a revision below it exact
)

// errNoResponse marks a request that may still reach the platform.
var errNoResponse = errors.New("no response")

// Types of messages.
const (
	stateMessage = "viewer.state"
	listMessage  = "viewer.list"
	testMessage  = "platform.test"
)

// message is the body of a request to a platform. It holds no personal data, except a mobile core's IMSIs.
type message struct {
	Type string `json:"type"`
	Data any    `json:"data"`
}

type stateData struct {
	Subscription string `json:"subscription"`
	Account      string `json:"account"`
	ViewerState
	IMSIs []string `json:"imsis,omitempty"`
}

func (v *viewer) message() message {
	return message{stateMessage, stateData{v.Subscription, v.Account, v.Wanted, v.imsis}}
}

// call posts a message, signed like a webhook, and decodes the response unless into is nil.
func (s *service) call(ctx context.Context, p *platform, m message, into any) error {
	secret, err := s.DataKey.Open(secretPurpose, p.ID, p.Sealed)
	if err != nil {
		return err
	}
	body, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode %s: %w", m.Type, err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, p.URL, bytes.NewReader(body))
	if err != nil {
		return webhook.WithoutURL(err)
	}
	signed := webhook.Message{ID: "msg_" + s.NewID(), At: time.Now(), Body: body} //meridian:wallclock
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "Meridian")
	req.Header.Set("Webhook-Id", signed.ID)
	req.Header.Set("Webhook-Timestamp", strconv.FormatInt(signed.At.Unix(), 10))
	req.Header.Set("Webhook-Signature", webhook.Secret(secret).Sign(signed))
	resp, err := s.client.Do(req)
	if err != nil {
		return fmt.Errorf("%w: %w", errNoResponse, webhook.WithoutURL(err))
	}
	defer func() { _ = resp.Body.Close() }()
	switch {
	case resp.StatusCode == http.StatusBadGateway || resp.StatusCode == http.StatusGatewayTimeout:
		return fmt.Errorf("%w: a proxy responded with status %d", errNoResponse, resp.StatusCode)
	case resp.StatusCode/100 != 2:
		_, _ = io.Copy(io.Discard, io.LimitReader(resp.Body, maxResponse)) // it could hold personal data
		return fmt.Errorf("the platform responded with status %d", resp.StatusCode)
	case into != nil && bounded.ReadJSON(resp.Body, maxResponse, into) != nil:
		return fmt.Errorf("the response to %s is not the JSON that the manual describes", m.Type)
	}
	return nil
}

// send delivers a viewer's wanted state, and returns the revision that the platform then holds.
func (s *service) send(ctx context.Context, p *platform, v *viewer) (held int64, _ error) {
	var reply struct {
		Revision int64 `json:"revision"`
	}
	if err := s.call(ctx, p, v.message(), &reply); err != nil {
		return 0, err
	}
	if reply.Revision < v.Wanted.Revision || reply.Revision >= maxRevision {
		return 0, fmt.Errorf("the platform was sent revision %d and confirmed %d: it must respond with the revision that it holds",
			v.Wanted.Revision, reply.Revision)
	}
	return reply.Revision, nil
}

// storable returns at most limit bytes of outside text, as the database takes them.
func storable(text string, limit int) string {
	return strings.ToValidUTF8(strings.ReplaceAll(text[:min(len(text), limit)], "\x00", ""), "")
}
