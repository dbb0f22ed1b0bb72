package extract

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	limits "meridian/internal/format/bounded"
)

const (
	apiPageRows    = 500      // of up to 100 fields, within limits.MaxJSONValues
	maxAPIResponse = 64 << 20 // bytes
	apiTimeout     = 5 * time.Minute
	// eachCustomer in an input's path stands for each id of the input table customers.
	eachCustomer = "{customer}"
)

// errNoAccess is wrapped if the API has no such list, or the key may not read it.
var errNoAccess = errors.New("check the key, its secret, and that it may view this list")

// readsAPI reports whether the input tables come from Splynx's API.
func (o Options) readsAPI() bool {
	web := strings.HasPrefix(o.Source, "https://") || strings.HasPrefix(o.Source, "http://")
	return o.System == "splynx" || o.Queries != "" && web
}

// splynxAPI reads lists from version 2.0 of Splynx's API. It sends only GET requests.
type splynxAPI struct {
	base        *url.URL
	key, secret string
	nonce       int64
	client      *http.Client
}

type apiObject map[string]any

// newSplynxAPI never quotes the URL, which may hold the secret.
func newSplynxAPI(o Options) (*splynxAPI, error) {
	u, err := url.Parse(o.Source)
	if err != nil || u.Hostname() == "" || u.User.Username() == "" {
		return nil, errors.New("--from is not the URL of Splynx with an API key: write https://KEY@HOST")
	}
	address, _ := netip.ParseAddr(u.Hostname()) // a host name is no loopback address
	if u.Scheme != "https" && (u.Scheme != "http" || !address.IsLoopback()) {
		return nil, errors.New("--from is not encrypted, and the responses hold passwords: write https://KEY@HOST")
	}
	inURL, _ := u.User.Password()
	api := &splynxAPI{key: u.User.Username(), secret: cmp.Or(o.Password, inURL)}
	if api.secret == "" {
		return nil, errors.New("--password-file is needed for Splynx: put the API key's secret into a file")
	}
	api.base = &url.URL{Scheme: u.Scheme, Host: u.Host, Path: "/api/2.0/"}
	api.client = &http.Client{Timeout: apiTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	return api, nil
}

// authorization signs a request. Its nonce is hundredths of a second, and must grow.
func (api *splynxAPI) authorization() string {
	api.nonce = max(api.nonce+1, time.Now().UnixMilli()/10)
	mac := hmac.New(sha256.New, []byte(api.secret))
	_, _ = fmt.Fprint(mac, api.nonce, api.key) // a hash does not fail
	return fmt.Sprintf("Splynx-EA (key=%s&nonce=%d&signature=%X)", url.QueryEscape(api.key), api.nonce, mac.Sum(nil))
}

func (api *splynxAPI) get(ctx context.Context, path string, query url.Values, result any) error {
	u := api.base.JoinPath(path)
	u.RawQuery = query.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", api.authorization())
	response, err := api.client.Do(request)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusMethodNotAllowed:
		return fmt.Errorf("the server responds with status %d: %w", response.StatusCode, errNoAccess)
	default:
		return fmt.Errorf("the server responds with status %d: check --from, and try again", response.StatusCode)
	}
	if err := decodeResponse(response.Body, result); err != nil {
		return fmt.Errorf("the response is not the expected JSON (%w): check that --from is Splynx", err)
	}
	return nil
}

// decodeResponse keeps numbers as they are written, so that no amount passes through a float.
func decodeResponse(body io.Reader, result any) error {
	data, err := io.ReadAll(io.LimitReader(body, maxAPIResponse))
	if err != nil {
		return err
	}
	decoder, err := limits.JSONDecoder(data)
	if err != nil {
		return err
	}
	decoder.UseNumber()
	return decoder.Decode(result)
}

// pages returns a function that gets the next part of a list, and nothing at its end. A server may send fewer rows than
// were asked for, or ignore the paging and send all each time.
func (api *splynxAPI) pages(ctx context.Context, path string) func() ([]apiObject, error) {
	var first apiObject
	offset := 0
	return func() (page []apiObject, err error) {
		query := url.Values{"order[id]": {"ASC"}, "limit": {strconv.Itoa(apiPageRows)}, "offset": {strconv.Itoa(offset)}}
		if err := api.get(ctx, path, query, &page); err != nil || len(page) == 0 {
			return nil, err
		}
		if first != nil && reflect.DeepEqual(first["id"], page[0]["id"]) {
			return nil, nil
		}
		first, offset = page[0], offset+len(page)
		return page, nil
	}
}

// perCustomer is pages for a path that gives one object for each customer.
func (api *splynxAPI) perCustomer(ctx context.Context, path string, ids []string) func() ([]apiObject, error) {
	return func() ([]apiObject, error) {
		if len(ids) == 0 {
			return nil, nil
		}
		var object apiObject
		err := api.get(ctx, strings.ReplaceAll(path, eachCustomer, ids[0]), nil, &object)
		ids = ids[1:]
		return []apiObject{object}, err
	}
}

func (x *extraction) loadAPI(ctx context.Context, conn *pgx.Conn) error {
	api, err := newSplynxAPI(x.Options)
	if err != nil {
		return err
	}
	defer api.client.CloseIdleConnections()
	for _, in := range x.inputs {
		next := api.pages(ctx, in.from)
		if strings.Contains(in.from, eachCustomer) {
			rows, _ := conn.Query(ctx, "SELECT id::bigint::text FROM customers ORDER BY line") // CollectRows has the error
			ids, err := pgx.CollectRows(rows, pgx.RowTo[string])
			if err != nil {
				return fmt.Errorf("%s needs the input table customers above it: %w", in.from, err)
			}
			next = api.perCustomer(ctx, in.from, ids)
		}
		if err := x.loadList(ctx, conn, in, next); err != nil {
			return fmt.Errorf("read %s: %w", in.from, err)
		}
	}
	return nil
}

func (x *extraction) loadList(ctx context.Context, conn *pgx.Conn, in input, next func() ([]apiObject, error)) error {
	page, err := next()
	if in.optional && errors.Is(err, errNoAccess) {
		x.unread = append(x.unread, fmt.Sprintf("the list %s is not read, since %v", in.from, err))
	} else if err != nil {
		return err
	}
	unread := map[string]bool{}
	defer x.noteUnread(in.from, unread)
	done := err != nil || len(page) == 0
	return in.load(ctx, conn, func() ([]any, error) {
		if len(page) == 0 && !done {
			page, err = next()
			if err != nil {
				return nil, err
			}
		}
		if done || len(page) == 0 {
			return nil, nil
		}
		object := page[0]
		page = page[1:]
		return in.apiRow(object, unread)
	})
}

// apiRow returns an object's cells, and adds the names of its other filled fields to unread.
func (in input) apiRow(object apiObject, unread map[string]bool) ([]any, error) {
	cells := make([]any, len(in.columns))
	for i, c := range in.columns {
		value, has := object[c.name]
		if c.required && !has {
			return nil, fmt.Errorf("the field %s is missing: check that the key may view it", c.name)
		}
		if text := apiText(value); text != "" {
			cells[i] = text
		}
	}
	for name, value := range object {
		declared := slices.ContainsFunc(in.columns, func(c inputColumn) bool { return c.name == name })
		if !declared && strings.Trim(apiText(value), "0.") != "" {
			unread[name] = true
		}
	}
	return cells, nil
}

// apiText gives flags as 1 and 0, which is how the API writes most of them.
func apiText(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case bool:
		if v {
			return "1"
		}
		return "0"
	case string:
		if strings.HasPrefix(v, "0000-00-00") {
			return ""
		}
		return v
	}
	text, _ := json.Marshal(value) // it came from JSON
	if string(text) == "[]" || string(text) == "{}" {
		return ""
	}
	return string(text)
}
