package aaa

import (
	"testing"

	"meridian/central/core/accounts"
)

func TestNothing(t *testing.T) { t.Skip("later") }
