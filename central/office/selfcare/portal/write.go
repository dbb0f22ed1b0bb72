package portal

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
)

// write is a customer's request that must take effect once.
type write struct {
	*Call
	record access.Answer
	proofs []proof
}

// once replays a repeated request into out. For a new one it claims the request's codes and calls run.
func once(ctx context.Context, c *Call, purpose Purpose, in, out any, run func(w *write) error) error {
	body, err := json.Marshal(in)
	if err != nil {
		return fmt.Errorf("encode the request: %w", err)
	}
	hash, err := c.portal.env.DataKey.Sum("portal request", []byte(c.Key), []byte(c.visit.target), body)
	if err != nil {
		return err
	}
	// The space keeps these keys apart from those of Call.Post, whose responses are not meant for the customer.
	w := &write{Call: c, record: access.Answer{Operator: c.User.ID, Key: "my " + c.Key, RequestHash: [32]byte(hash)}, proofs: proofsOf(purpose, in)}
	if done, err := w.replay(ctx, out); done || err != nil {
		return err
	}
	refusal := w.claimCodes(ctx)
	if refusal == nil {
		if refusal = run(w); refusal == nil {
			return nil
		}
	}
	if done, err := w.replay(ctx, out); done || fault.Is(err, fault.Conflict) { // a twin of this request was faster
		return err
	}
	certain := len(fault.List(refusal)) > 0 && !fault.Is(refusal, fault.Unavailable) && !fault.Is(refusal, fault.Internal)
	if certain && !w.wrote && len(w.proofs) > 0 {
		return cmp.Or(w.portal.env.DB.Do(ctx, "portal.release", w.releaseCodes), refusal)
	}
	return refusal
}

func (w *write) replay(ctx context.Context, out any) (bool, error) {
	p := w.portal
	// Only a writing transaction waits until the standbys have the stored response.
	return store.Run(ctx, p.env.DB, "portal.replay", func(ctx context.Context, tx store.Tx) (bool, error) {
		stored, err := p.env.Core.Access.Replay(ctx, tx, w.record)
		if fault.Is(err, fault.Conflict) {
			return false, fault.New(fault.Conflict, "Idempotency-Key", w.Key,
				"this idempotency key was already used for a different request", "use a new key for a new request")
		}
		if err != nil || stored == nil {
			return false, err
		}
		texts, err := p.people.OpenTexts(ctx, tx, w.Customer, map[string][]byte{w.record.Key: stored.Body})
		if err != nil {
			return false, err
		}
		return true, json.Unmarshal([]byte(texts[w.record.Key]), out)
	})
}

func (w *write) claim() string { return hex.EncodeToString(w.record.RequestHash[:]) }

// claimCodes checks the request's codes and reserves them for it, so that a parallel request cannot use them too.
func (w *write) claimCodes(ctx context.Context) error {
	for _, x := range w.proofs {
		right, err := store.Run(ctx, w.portal.env.DB, "portal.claim", func(ctx context.Context, tx store.Tx) (bool, error) {
			return w.portal.claimCode(ctx, tx, w.Customer, x, w.claim())
		})
		if err != nil {
			return err
		}
		if !right {
			return errWrongCode(x.field)
		}
	}
	return nil
}

func (w *write) releaseCodes(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "release codes", `UPDATE portal_codes SET claim = '' WHERE customer = $1 AND claim = $2`, w.Customer, w.claim())
	return err
}

// finish spends the codes and stores the response, sealed with the customer's key.
func (w *write) finish(ctx context.Context, tx store.Tx, out any) error {
	text, err := json.Marshal(out)
	if err != nil {
		return fmt.Errorf("encode the response: %w", err)
	}
	p, record := w.portal, w.record
	record.Status = http.StatusCreated
	if record.Body, err = p.people.SealText(ctx, tx, w.Customer, record.Key, string(text)); err != nil {
		return err
	}
	if err := p.env.Core.Access.Keep(ctx, tx, record); err != nil {
		return err
	}
	for _, x := range w.proofs {
		if _, err := db.Exec(ctx, tx, "spend a code", `DELETE FROM portal_codes WHERE customer = $1 AND purpose = $2`,
			w.Customer, string(x.purpose)); err != nil {
			return err
		}
	}
	return p.count(ctx, tx, w.Customer, Day{Changes: 1})
}

// finishAlone is finish after the change has been committed.
func (w *write) finishAlone(ctx context.Context, out any) error {
	err := w.portal.env.DB.Do(ctx, "portal.finish", func(ctx context.Context, tx store.Tx) error { return w.finish(ctx, tx, out) })
	if errors.Is(err, store.ErrExists) {
		return nil
	}
	return err
}

func (w *write) audit(ctx context.Context, tx store.Tx) error {
	path, _, _ := strings.Cut(w.visit.target, "?")
	return w.portal.audit(ctx, tx, access.Audit{
		Operator: w.User.Login, From: w.From, Action: "POST " + path, Object: cmp.Or(w.Object, "customer/"+w.Customer),
	}, w.After)
}

func (p *Portal) audit(ctx context.Context, tx store.Tx, row access.Audit, after any) (err error) {
	row.Before = []byte("null")
	if row.After, err = json.Marshal(after); err != nil {
		return fmt.Errorf("encode the audit row: %w", err)
	}
	return p.env.Core.Access.Record(ctx, tx, row)
}
