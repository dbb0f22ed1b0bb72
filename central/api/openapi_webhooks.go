package api

import (
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

const aboutWebhook = "It is signed by the Standard Webhooks specification, and may arrive twice or out of order. " +
	"An endpoint without a filter also gets types that are not listed here."

// Webhook adds a type of event to the OpenAPI document. Its body is a struct whose JSON field type names the event.
func (a *API) Webhook(event string, body any) {
	if a.webhooks == nil {
		a.webhooks = map[string]reflect.Type{}
	}
	a.webhooks[event] = reflect.TypeOf(body)
}

func (a *API) describeWebhooks(spec *huma.OpenAPI) {
	spec.Webhooks = map[string]*huma.PathItem{}
	for event, body := range a.webhooks {
		named := map[string]*huma.Schema{"type": {Type: huma.TypeString, Enum: []any{event}}}
		schema := &huma.Schema{AllOf: []*huma.Schema{
			spec.Components.Schemas.Schema(body, true, ""), {Type: huma.TypeObject, Properties: named},
		}}
		content := map[string]*huma.MediaType{"application/json": {Schema: schema}}
		spec.Webhooks[event] = &huma.PathItem{Post: &huma.Operation{
			OperationID: "on-" + strings.NewReplacer(".", "-", "_", "-").Replace(event),
			Summary:     "Receive the event " + event,
			Description: aboutWebhook,
			Tags:        []string{"Webhooks"},
			Security:    []map[string][]string{{}}, // the request has a signature, and no token
			Parameters:  signatureHeaders(),
			RequestBody: &huma.RequestBody{Required: true, Content: content},
			Responses: map[string]*huma.Response{
				"2XX":     {Description: "The event is delivered."},
				"410":     {Description: "The centre pauses the endpoint."},
				"default": {Description: "The centre tries again later, and obeys Retry-After."},
			},
		}}
	}
}

func signatureHeaders() []*huma.Param {
	header := func(name, pattern, about string) *huma.Param {
		schema := &huma.Schema{Type: huma.TypeString, Pattern: pattern}
		return &huma.Param{Name: name, In: "header", Required: true, Description: about, Schema: schema}
	}
	return []*huma.Param{
		header("webhook-id", `^[^.]+$`, "The same in every retry and replay of an event."),
		header("webhook-timestamp", `^[0-9]+$`,
			"The time of this attempt, in Unix seconds. Refuse one that is more than five minutes off."),
		header("webhook-signature", `^v1,\S+( v1,\S+)*$`,
			"`v1,` and the base64 of HMAC-SHA256 over `ID.TIMESTAMP.BODY`. Several are separated by spaces. "+
				"The key is the part of the endpoint's secret after `whsec_`, decoded from base64."),
	}
}
