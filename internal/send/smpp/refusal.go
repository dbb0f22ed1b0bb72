package smpp

import (
	"errors"
	"fmt"
	"sync"

	"meridian/internal/send"
)

// Further statuses of a submit_sm_resp (5.1.3).
const (
	statusNotBound        = 0x04
	statusSystemError     = 0x08
	statusBadService      = 0x15
	statusBadSourceType   = 0x48
	statusBadSourcePlan   = 0x49
	statusBadNumberType   = 0x50
	statusBadNumberPlan   = 0x51
	statusBadValidityTime = 0x62
)

const (
	// refusedInARow is after how many new numbers, with none accepted between them, the account is at fault.
	refusedInARow = 10
	maxRefused    = 10_000 // numbers that are remembered
)

var errValidity = errors.New("the SMSC refused the validity period")

// refusals tells a number's fault from the account's. SMSCs give the same vague or private statuses for a barred number
// and for an account without credit.
type refusals struct {
	mu      sync.Mutex
	numbers map[string]bool // those that got such a status; their repeats say nothing about the account
	inARow  int
}

func (r *refusals) accepted() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.inARow = 0
}

// ofNumber notes a vague refusal, and reports whether it probably concerns only this number.
func (r *refusals) ofNumber(to string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.numbers[to] {
		return true
	}
	if r.numbers == nil || len(r.numbers) == maxRefused {
		r.numbers = map[string]bool{}
	}
	r.numbers[to] = true
	r.inARow++
	return r.inARow < refusedInARow
}

// explain returns the error for a refused submit_sm, as package send describes it.
func (r *refusals) explain(reply pdu, to string) error {
	text := statusText(reply.status)
	switch reply.status {
	case statusBadDestination, statusBadLength, statusBadNumberType, statusBadNumberPlan:
		return fmt.Errorf("%w by the SMSC: %s", send.ErrRejected, text)
	case statusBadValidityTime:
		return errValidity
	case statusBadCommand, statusNotBound, statusSystemError, statusBadService, statusQueueFull, statusThrottled,
		statusBadSource, statusBadSourceType, statusBadSourcePlan, statusBindFailed, statusBadPassword, statusBadSystemID:
	default:
		if reply.command != genericNack && r.ofNumber(to) {
			return fmt.Errorf("%w by the SMSC: %s", send.ErrDeferred, text)
		}
	}
	return fmt.Errorf("the SMSC refused: %s", text)
}
