package portal

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"sync"

	"meridian/central/api"
)

// openAPI returns a handler that builds the description on first use, when all features have registered.
func (p *Portal) openAPI() Func[struct{}, api.File] {
	build := sync.OnceValues(p.describe)
	return func(context.Context, *Call, struct{}) (api.File, error) {
		text, err := build()
		return api.File{Name: "openapi.json", Inline: true, Write: func(w io.Writer) error {
			_, err := w.Write(text)
			return err
		}}, err
	}
}

// describe replaces the staff's permissions in the description with what a customer's route declares.
func (p *Portal) describe() ([]byte, error) {
	text, err := p.api.OpenAPI()
	if err != nil {
		return nil, err
	}
	var spec struct {
		OpenAPI    string                               `json:"openapi"`
		Info       map[string]any                       `json:"info"`
		Servers    json.RawMessage                      `json:"servers"`
		Security   json.RawMessage                      `json:"security"`
		Paths      map[string]map[string]map[string]any `json:"paths"`
		Components json.RawMessage                      `json:"components"`
	}
	if err := json.Unmarshal(text, &spec); err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	spec.Info["title"] = "Self-care"
	spec.Info["description"] = "The customers' API. The token comes from POST /my/api/sign-in. Amounts are decimal strings, and times are RFC 3339."
	for _, r := range p.routes {
		op := spec.Paths[r.Path][strings.ToLower(r.Method)]
		delete(op, "x-permission")
		delete(op, "x-scope")
		if op["x-capability"] = r.Capability; r.Code != "" {
			op["x-code-purpose"] = r.Code
		}
		if r.Public {
			op["security"] = []any{}
		}
	}
	return json.MarshalIndent(spec, "", " ")
}
