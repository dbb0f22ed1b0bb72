package ctl

import (
	"context"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/pure/money"
)

// decimalComma matches 500,00. It leaves out 1,250, where the comma may separate thousands.
var decimalComma = regexp.MustCompile(`^-?\d+,\d{1,2}$`)

// checkAmount checks --amount before the command's action, which sees it with a decimal point.
func checkAmount(cmd *cobra.Command, amount *string) {
	prepare(cmd, func(context.Context) error {
		if decimalComma.MatchString(*amount) {
			*amount = strings.Replace(*amount, ",", ".", 1)
		}
		if _, err := money.Parse(*amount); err != nil && *amount != "" {
			return exitcode.Misuse("--amount %q is not an amount: write it like 1250.50, without a currency or thousands separator", *amount)
		}
		return nil
	})
}
