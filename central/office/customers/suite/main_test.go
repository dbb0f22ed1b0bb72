//meridian:norace

package suite_test

import (
	"testing"

	"meridian/central/office/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m, nil) }

type object = testkit.Body
