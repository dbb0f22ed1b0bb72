package suite_test

import (
	"net/http"
	"testing"

	"meridian/central/office/testkit/fixture"
)

const get, post = http.MethodGet, http.MethodPost

func TestMain(m *testing.M) { fixture.Main(m, nil) }
