package suite_test

import (
	"net/http"
	"testing"

	"meridian/central/office/testkit"
)

const get, post = http.MethodGet, http.MethodPost

func TestMain(m *testing.M) { testkit.Main(m, nil) }
