package staff_test

import (
	"net/http"
	"testing"

	"meridian/central/office/internal/fixture"
)

const get, post = http.MethodGet, http.MethodPost

func TestMain(m *testing.M) { fixture.Main(m, nil) }
