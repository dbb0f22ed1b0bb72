package access

import "context"

// AuditTail reads the end of the audit log.
type AuditTail interface {
	// NewestAudit lists at most limit lines, newest first.
	NewestAudit(ctx context.Context, limit int) ([]Audit, error)
}
