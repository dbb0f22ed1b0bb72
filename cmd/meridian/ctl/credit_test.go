package ctl

import (
	"io"
	"strings"
	"testing"
)

func TestCreditLimitRefusesAnEmptyAmount(t *testing.T) {
	cmd := new(ctl).creditLimit()
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	cmd.SetArgs([]string{"acc000001", "--amount", ""})
	if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), "--amount is empty") {
		t.Errorf("got %v", err)
	}
}
