package auditchain

import (
	"context"
	"crypto/hmac"

	"meridian/central/core/access"
)

// Redactions is a Store that keeps the proofs of Redact.
type Redactions interface {
	// Redaction returns the proof of a row, or nothing if it was not redacted.
	Redaction(ctx context.Context, rowID string) ([]byte, error)
}

// Redact returns the proof that a holder of the audit key replaced a row with another. Verify accepts the new row only
// if the old one matched its link, so a redaction hides no earlier edit. A row can be redacted once.
func Redact(key *access.Key, old, redacted access.Audit) []byte {
	c := Chain{Key: key}
	return c.proof(c.digest(old), redacted)
}

func (c Chain) proof(oldDigest []byte, redacted access.Audit) []byte {
	return c.Key.Sum("audit redaction", oldDigest, c.digest(redacted))
}

// checkRow accepts the row that a link sealed, or its redacted form.
func (c Chain) checkRow(ctx context.Context, s Store, l Link, row access.Audit) error {
	if hmac.Equal(l.Digest, c.digest(row)) {
		return nil
	}
	if proofs, ok := s.(Redactions); ok {
		proof, err := proofs.Redaction(ctx, row.ID)
		if err != nil || hmac.Equal(proof, c.proof(l.Digest, row)) {
			return err
		}
	}
	return broken("%s was edited", rowName(l))
}
