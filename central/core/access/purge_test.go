package access

import (
	"strings"
	"testing"
	"time"
)

func TestRetentionHasAMinimum(t *testing.T) {
	for _, c := range []struct {
		keep Retention
		says []string
	}{
		{DefaultRetention(), nil},
		{Retention{Answers: MinAnswers, AuditLog: MinAuditLog}, nil},
		{Retention{Answers: MinAnswers - 1, AuditLog: MinAuditLog - 1}, []string{"keep_answers", "keep_audit_log", "0s"}},
		{Retention{AuditLog: -time.Hour}, []string{"keep_answers is 0s", "keep_audit_log is -1h"}},
	} {
		err := c.keep.Validate()
		if (err != nil) != (c.says != nil) {
			t.Errorf("%+v: %v", c.keep, err)
		}
		for _, says := range c.says {
			if !strings.Contains(err.Error(), says) {
				t.Errorf("%+v: %v, want %q", c.keep, err, says)
			}
		}
	}
}
