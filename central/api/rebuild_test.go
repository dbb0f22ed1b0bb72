package api_test

import (
	"testing"

	"meridian/internal/pure/money"
)

func TestRegionIsRebuiltWithOneApproval(t *testing.T) {
	const path, request = "/v1/regions/rebuild", `{"region":"north","reason":"fire"}`
	approve := func(c *client, response map[string]any) {
		body := `{"id":"` + response["proposal"].(map[string]any)["id"].(string) + `","outcome":"approved"}`
		c.post(403, "/v1/proposals/decide", adminToken, body)
		c.post(201, "/v1/proposals/decide", secondToken, body)
	}
	for name, byHand := range map[string][]string{
		"at once":           nil,
		"after a closing":   {"close"},
		"after a new epoch": {"close", "new-epoch"},
	} {
		t.Run(name, func(t *testing.T) {
			each(t, func(t *testing.T, c *client) {
				c.world()
				c.secondAdmin()
				c.pay(5*money.Micro, "")
				for _, step := range byHand {
					approve(c, c.post(201, "/v1/regions/"+step, adminToken, `{"region":"north","reason":"fire","heir":"new"}`))
				}
				c.post(403, path, clerkToken, request)
				c.post(400, path, adminToken, `{"region":"north"}`)
				c.post(404, path, adminToken, `{"region":"west","reason":"fire"}`)
				c.post(201, path, adminToken, request)
				approve(c, c.post(201, path, adminToken, request)) // the same proposal again
				for range 2 {
					if page := c.post(201, path, adminToken, request); page["epoch"] != 2.0 || page["more"] != false {
						t.Errorf("the response after the approval is %v, want epoch 2 and no more", page)
					}
				}
				if s := c.get(200, "/v1/accounts/a1/statement"); s["in_suspense"] != nil || s["unleased"] != "0.00" || s["closing"] != "5.00" {
					t.Errorf("the statement is %v, want 5.00 on lease", s)
				}
			})
		})
	}
}
