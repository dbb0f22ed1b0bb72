package ctl

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
)

// page is what an answer says of those that follow it.
type page struct {
	More  bool   `json:"more"`
	After string `json:"after"`
}

func readPage(answer string) (p page, err error) {
	if err := json.Unmarshal([]byte(answer), &p); err != nil {
		return p, exitcode.Check("the response is not a page: %w", err)
	}
	return p, nil
}

// writePages makes cmd post a request about a region until an answer says that no more
// follows, each page under a key of its own, and print every answer.
// after is the field of body that takes the cursor.
func (c *ctl) writePages(cmd *cobra.Command, path string, body any, after *string) {
	var key string
	cmd.Flags().StringVar(&key, "key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		key := newKey(key)
		for n := 1; ; n++ {
			answer, err := client.Send(cmd.Context(), path, fmt.Sprintf("%s-%d", key, n), body)
			if err := c.print(cmd, answer, err); err != nil {
				return err
			}
			p, err := readPage(answer)
			if err != nil || !p.More {
				return err
			}
			*after = p.After
		}
	}
}
