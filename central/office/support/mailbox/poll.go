package mailbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
	"meridian/central/office/support/notify"
	"meridian/internal/format/mailin"
	"meridian/internal/send"
	"meridian/internal/send/webhook"
)

const (
	pollEvery   = 30 * time.Second
	retryAfter  = 2 * time.Minute // providers lock an account after many refused passwords
	pollBudget  = time.Minute     // after which a poll begins no further message
	pollLease   = 5 * time.Minute // also the time limit of a poll
	testTimeout = 8 * time.Second // below the time limit of a request
)

// pollIfDue polls the mailbox when it is due. The lease only saves work: it is receive that takes a message once.
// It logs a failed poll itself, because the loop would take the idle step that follows for a recovery.
func (s *service) pollIfDue(ctx context.Context) error {
	b, err := store.Read(ctx, s.DB, "mailbox.due", load)
	if err != nil || !b.Settings.Enabled || b.DueAt.After(s.Now()) {
		return err
	}
	held, err := store.Read(ctx, s.DB, "mailbox.held", func(ctx context.Context, tx store.Tx) (bool, error) {
		return s.Holds.Held(ctx, tx, hold.Mailbox)
	})
	if err != nil || held {
		return err
	}
	lease, claimed := s.Now().Add(pollLease).Truncate(time.Microsecond), int64(0)
	err = s.DB.Do(ctx, "mailbox.claim", func(ctx context.Context, tx store.Tx) (err error) {
		claimed, err = db.Exec(ctx, tx, "claim the mailbox", `UPDATE mailbox SET due_at = $1
			WHERE id = 'support' AND version = $2 AND due_at = $3`, lease, b.Version, b.DueAt)
		return err
	})
	if err != nil || claimed == 0 {
		return err
	}
	failure, wait := s.poll(ctx, &b), pollEvery
	stopping := ctx.Err() != nil
	if failure == nil {
		b.PolledAt, b.Error = new(s.Now()), ""
	} else if !stopping {
		b.Error, wait = send.Quote(failure.Error()), max(retryAfter, send.RetryAfter(failure))
		s.Log.Warn("the support mailbox was not read", "error", failure)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	return s.DB.Do(ctx, "mailbox.polled", func(ctx context.Context, tx store.Tx) error {
		current, err := db.Exec(ctx, tx, "record a poll", `UPDATE mailbox SET uid_validity = $2, uid_next = $3, polled_at = $4, error = $5,
			due_at = CASE WHEN due_at = $6 THEN $7::TIMESTAMPTZ ELSE due_at END WHERE id = 'support' AND version = $1`,
			b.Version, b.UIDValidity, b.UIDNext, b.PolledAt, b.Error, lease, s.Now().Add(wait))
		if err != nil || current == 0 || stopping {
			return err
		}
		return notify.RecordHealth(ctx, tx, healthName, s.Now(), failure)
	})
}

// open returns the folder and the messages that wait in it.
func (s *service) open(ctx context.Context, b *box) (*mailin.Folder, []uint32, error) {
	if s.Sandbox != nil {
		return nil, nil, webhook.ErrSandbox
	}
	password, err := s.DataKey.Open(secretPurpose, "", b.Secret)
	if err != nil {
		return nil, nil, err
	}
	c := b.Settings
	account := mailin.Account{Server: c.Server, StartTLS: c.Security == "starttls", CA: c.CA,
		Username: c.Username, Password: string(password), Folder: c.Folder, OAuth: c.Used()}
	if account.OAuth {
		if account.Password, err = s.tokens.Token(ctx, s.guard.Client(send.DefaultTimeout), c.Application(account.Password)); err != nil {
			return nil, nil, err
		}
	}
	folder, err := mailin.Open(ctx, s.guard.Dialer(send.DefaultTimeout), account)
	if err != nil {
		s.tokens.Forget()
		return nil, nil, err
	}
	uids, err := folder.Waiting(mailin.Position{Validity: uint32(b.UIDValidity), Next: uint32(b.UIDNext)})
	if err != nil {
		folder.Close()
	}
	return folder, uids, err
}

// poll takes the waiting messages, and moves b's position up to the first one that it could not take.
func (s *service) poll(ctx context.Context, b *box) (failure error) {
	ctx, cancel := context.WithTimeout(ctx, pollLease)
	defer cancel()
	folder, uids, err := s.open(ctx, b)
	if err != nil {
		return err
	}
	defer folder.Close()
	if b.UIDValidity != int64(folder.End.Validity) {
		b.UIDValidity, b.UIDNext = int64(folder.End.Validity), int64(folder.End.Next)
	}
	next, began := folder.End.Next, time.Now() //meridian:wallclock
	for _, uid := range uids {
		if time.Since(began) > pollBudget || ctx.Err() != nil { //meridian:wallclock
			next = min(next, uid)
			break
		}
		if err := s.take(ctx, folder, uid, &b.Settings); err != nil {
			next, failure = min(next, uid), cmp.Or(failure, err)
		}
	}
	b.UIDNext = max(b.UIDNext, int64(next))
	return failure
}

// take marks a message as read only after it is stored.
func (s *service) take(ctx context.Context, folder *mailin.Folder, uid uint32, c *Settings) error {
	raw, err := folder.Fetch(uid)
	if errors.Is(err, mailin.ErrUnreadable) { // it gets its line in the log, as a message without a sender
		raw = fmt.Appendf(nil, "Subject: UID %d\n\n%d", uid, folder.End.Validity)
	} else if err != nil {
		return err
	}
	m := mailin.Parse(raw, c.Charset)
	var result Received
	if err := s.DB.Do(ctx, "mailbox.receive", func(ctx context.Context, tx store.Tx) (err error) {
		result, err = s.receive(ctx, tx, raw, m, c)
		return err
	}); err != nil {
		return fmt.Errorf("store message %d: %w", uid, err)
	}
	return folder.Done(uid, result.Problem != "")
}

func (s *service) pollNow(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (struct{}, error) {
	if s.Sandbox != nil {
		return struct{}{}, fault.New(fault.Conflict, "", "", "a sandbox reads no mailbox",
			"deliver a raw e-mail with POST /v1/mailbox/messages")
	}
	b, err := load(ctx, tx)
	if err != nil {
		return struct{}{}, err
	}
	if c.Object = "mailbox"; !b.Settings.Enabled {
		return struct{}{}, fault.New(fault.Conflict, "", "", "the mailbox is not set up", "save its settings first")
	}
	_, err = db.Exec(ctx, tx, "ask for a poll", `UPDATE mailbox SET due_at = $1 WHERE id = 'support'`, s.Now())
	return struct{}{}, err
}

// TestResult is the outcome of a test.
type TestResult struct {
	OK      bool   `json:"ok"`
	Waiting int    `doc:"The messages that a poll would take." json:"waiting"`
	Error   string `json:"error,omitempty"`
}

func (s *service) test(ctx context.Context, _ *api.Call, _ struct{}) (out TestResult, err error) {
	b, err := store.Read(ctx, s.DB, "mailbox.test", load)
	if err != nil {
		return out, err
	}
	if b.Settings.Server == "" {
		return out, fault.New(fault.Conflict, "", "", "the mailbox is not set up", "save its settings first")
	}
	limited, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	folder, uids, failure := s.open(limited, &b)
	if out.OK, out.Waiting = failure == nil, len(uids); out.OK {
		folder.Close()
	} else {
		out.Error = send.Quote(failure.Error())
	}
	if s.Sandbox != nil {
		return out, nil
	}
	return out, s.DB.Do(ctx, "mailbox.tested", func(ctx context.Context, tx store.Tx) error {
		return notify.RecordHealth(ctx, tx, healthName, s.Now(), failure)
	})
}
