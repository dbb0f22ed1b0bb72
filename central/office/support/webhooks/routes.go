package webhooks

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
)

// op describes a route. An endpoint gets the events and amounts of all regions.
func op(path, id, summary, description string) api.Op {
	return api.Op{Path: "/v1/webhooks" + path, ID: id, Summary: summary, Description: description, Tag: "Webhooks",
		Permission: access.WebhooksManage, And: []access.Permission{access.MoneyRead}, Scope: api.National}
}

func (s *service) routes() {
	for _, event := range append(Types(), TestType) {
		s.API.Webhook(event, Payload{})
	}
	readtx.Get(s.Env, op("", "list-webhooks", "List the webhook endpoints", ""), listEndpoints)
	api.Post(s.API, op("", "create-webhook", "Add a webhook endpoint", "It gets the events from now on. Only this response has its secret."), s.create)
	readtx.Get(s.Env, op("/event-types", "list-webhook-event-types", "List the event types that a filter may name", ""),
		readtx.Plain(eventTypes))
	readtx.Get(s.Env, op("/{id}", "get-webhook", "Get a webhook endpoint", ""), readEndpoint)
	api.Post(s.API, op("/{id}", "change-webhook", "Replace an endpoint's settings", "Pending deliveries go to the new address."), s.change)
	api.Post(s.API, op("/{id}/delete", "delete-webhook", "Delete an endpoint", "Its pending deliveries are never sent."), deleteEndpoint)
	api.Post(s.API, op("/{id}/secret", "replace-webhook-secret", "Give an endpoint a new secret",
		"For 24 hours, deliveries are signed with the previous secret too."), s.rotate)
	api.Post(s.API, op("/{id}/test", "test-webhook", "Queue a test event for an endpoint", ""), s.test)
	api.Post(s.API,
		op("/{id}/replay", "replay-failed-webhooks", "Send the failed deliveries again, and those that wait for a retry",
			"One call takes at most 10,000."), s.replayFailed)
	readtx.Get(s.Env, op("/{id}/deliveries", "list-webhook-deliveries", "List an endpoint's deliveries, the newest first", ""), listDeliveries)
	readtx.Get(s.Env, op("/{id}/deliveries/{delivery}", "get-webhook-delivery", "Get a delivery", ""), readDelivery)
	api.Post(s.API, op("/{id}/deliveries/{delivery}/replay", "replay-webhook-delivery", "Send a delivery again", "It keeps its webhook-id and body."), s.replay)
}

// WebhookEventType is a type of event.
type WebhookEventType struct {
	Type string `json:"type"`
}

func eventTypes(context.Context, store.Tx) (list api.List[WebhookEventType], _ error) {
	for _, name := range Types() {
		list.Items = append(list.Items, WebhookEventType{name})
	}
	return list, nil
}
