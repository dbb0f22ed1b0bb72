package ctl

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

const maxAPIBody = 64 << 20

func (c *ctl) api() *cobra.Command {
	cmd := &cobra.Command{
		Use: "api METHOD PATH", Short: "Call any route of the centre's API", Args: cobra.ExactArgs(2),
		Long: "METHOD is GET or POST. The command adds the address, the token and, for a POST, an idempotency key. It prints\n" +
			"the response as it is, whether JSON or a file. The centre lists its routes at /docs/.",
		Example: cli.Examples("ctl api GET '/v1/customers?limit=2' --dir .demo",
			`ctl api POST /v1/customers --data '{"kind": "individual", "name": "Lena Roth"}' --dir .demo`),
	}
	data := cmd.Flags().String("data", "{}", "the `body` of a POST; @FILE reads a file, and @- standard input")
	mediaType := cmd.Flags().String("content-type", "application/json", "the media `type` of the body")
	key := cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		method, path := strings.ToUpper(args[0]), strings.ReplaceAll(args[1], " ", "%20")
		switch {
		case !strings.HasPrefix(path, "/"): // other text could change the host that gets the token
			return exitcode.Misuse("PATH is %q: begin it with a slash, as in /v1/customers", args[1])
		case method == http.MethodPost:
			return c.apiPost(cmd, path, newKey(*key), *mediaType, *data)
		case method != http.MethodGet:
			return exitcode.Misuse("METHOD is %q: use GET or POST", args[0])
		case cmd.Flags().Changed("data"):
			return exitcode.Misuse("a GET has no body: leave out --data, and put the parameters into PATH")
		}
		return c.apiGet(cmd, path)
	}
	return cmd
}

func (c *ctl) apiGet(cmd *cobra.Command, path string) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	response, err := client.Download(cmd.Context(), path)
	if err != nil {
		return c.explain(err)
	}
	defer func() { _ = response.Close() }()
	if _, err := io.Copy(cmd.OutOrStdout(), response); err != nil {
		return exitcode.Check("the response is incomplete: %w", err)
	}
	return nil
}

func (c *ctl) apiPost(cmd *cobra.Command, path, key, mediaType, data string) error {
	body, err := readAPIBody(cmd.InOrStdin(), data)
	if err != nil {
		return exitcode.Misuse("--data: %w", err)
	}
	client, err := c.client()
	if err != nil {
		return err
	}
	response, err := client.SendText(cmd.Context(), path, key, mediaType, body)
	if err != nil {
		return c.explain(err)
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), response)
	return err
}

func readAPIBody(in io.Reader, data string) ([]byte, error) {
	name, fromFile := strings.CutPrefix(data, "@")
	if !fromFile {
		return []byte(data), nil
	}
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer func() { _ = file.Close() }()
		in = file
	}
	body, err := io.ReadAll(io.LimitReader(in, maxAPIBody+1))
	if len(body) > maxAPIBody {
		return nil, fmt.Errorf("the body is larger than %d MiB: send it in parts", maxAPIBody>>20)
	}
	return body, err
}
