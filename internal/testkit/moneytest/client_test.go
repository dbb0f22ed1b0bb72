package moneytest

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

type object = map[string]any

// amount counts millionths of a currency's unit.
type amount int64

const whole amount = 1_000_000

// String has at least two decimals.
func (a amount) String() string {
	text := fmt.Sprintf("%d.%06d", max(a, -a)/whole, max(a, -a)%whole)
	if text = text[:len(text)-4] + strings.TrimRight(text[len(text)-4:], "0"); a < 0 {
		return "-" + text
	}
	return text
}

func (a amount) MarshalText() ([]byte, error) {
	return []byte(strings.TrimSuffix(a.String(), ".00")), nil
}

func (a *amount) UnmarshalText(text []byte) error {
	units, fraction, _ := strings.Cut(string(text), ".")
	n, err := strconv.ParseInt(units+(fraction + "000000")[:6], 10, 64)
	*a = amount(n)
	return err
}

// client calls an API. It keeps its first error, and sends nothing after that.
type client struct {
	url, token string
	err        error
	timeout    time.Duration // the default is patience
}

// refusal is a response that blames the request.
type refusal struct{ error }

func (c *client) get(path string, out any) { c.call(http.MethodGet, path, nil, out) }

func (c *client) post(path string, body, out any) { c.call(http.MethodPost, path, body, out) }

// try is post for a request that may be refused. It reports whether it was accepted.
func (c *client) try(path string, body, out any) bool {
	if c.err != nil {
		return false
	}
	if c.post(path, body, out); errors.As(c.err, new(refusal)) {
		c.err = nil
		return false
	}
	return c.err == nil
}

// call repeats a request with the same key while the server is unavailable.
func (c *client) call(method, path string, body, out any) {
	if c.err != nil {
		return
	}
	var sent []byte
	if text, ok := body.(string); ok {
		sent = []byte(text)
	} else if body != nil {
		sent, _ = json.Marshal(body) // tests send only what encodes
	}
	key := rand.Text()
	status, text, err := c.send(method, path, key, sent)
	for tries := 0; status == http.StatusServiceUnavailable && tries < 50; tries++ {
		time.Sleep(100 * time.Millisecond)
		status, text, err = c.send(method, path, key, sent)
	}
	switch {
	case err != nil:
	case slices.Contains([]int{http.StatusBadRequest, http.StatusPaymentRequired, http.StatusConflict, http.StatusUnprocessableEntity}, status):
		err = refusal{fmt.Errorf("refused: %s", bytes.TrimSpace(text))}
	case status >= http.StatusMultipleChoices:
		err = fmt.Errorf("status %d: %s", status, bytes.TrimSpace(text))
	case out != nil:
		err = json.Unmarshal(text, out)
	}
	if err != nil {
		c.err = fmt.Errorf("%s %s %.400s: %w", method, path, sent, err)
	}
}

func (c *client) send(method, path, key string, body []byte) (status int, text []byte, _ error) {
	r, err := http.NewRequest(method, c.url+path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	r.Header.Set("Authorization", "Bearer "+c.token)
	r.Header.Set("Idempotency-Key", key)
	resp, err := (&http.Client{Timeout: cmp.Or(c.timeout, patience)}).Do(r)
	if err != nil {
		return 0, nil, err
	}
	text, err = io.ReadAll(resp.Body)
	return resp.StatusCode, text, errors.Join(err, resp.Body.Close())
}

// document is an invoice or a note as the API lists it.
type document struct {
	ID, Number, Kind, State, Corrects string
	From                              string `json:"period_from"`
	To                                string `json:"period_to"`
	Total, Tax, Open                  amount
}

// openItem is a debt as the API lists it.
type openItem struct {
	ID, Kind string
	Due      string `json:"due_date"`
	Open     amount
}

// documents returns an account's invoices and notes, newest first.
func (c *client) documents(account string) []document {
	var list struct{ Items []document }
	c.get("/v1/invoices?limit=500&account="+account, &list)
	return list.Items
}

func (c *client) openItems(account string) (owed amount, items []openItem) {
	var list struct {
		Owed  amount
		Items []openItem
	}
	c.get("/v1/accounts/"+account+"/open-items", &list)
	return list.Owed, list.Items
}

func (c *client) balance(account string) amount {
	var out struct{ Balance amount }
	c.get("/v1/accounts/"+account+"/credit", &out)
	return out.Balance
}

func (c *client) payable(account string) amount {
	var out struct{ Amount amount }
	c.get("/v1/accounts/"+account+"/payable", &out)
	return out.Amount
}

// receivables returns what each account owes according to the books.
func (c *client) receivables() map[string]amount {
	owed := map[string]amount{}
	for after := ""; ; {
		var page struct {
			Items []struct {
				Account string
				Total   amount
			}
			Next string
		}
		c.get("/v1/books/receivables?limit=500"+after, &page)
		for _, row := range page.Items {
			owed[row.Account] += row.Total
		}
		if after = "&after=" + page.Next; page.Next == "" {
			return owed
		}
	}
}

// trialBalance returns the closing debit less credit of each account of the books, by currency and name.
func (c *client) trialBalance() map[string]amount { return c.trialBalanceOf("") }

func (c *client) trialBalanceOf(query string) map[string]amount {
	var report struct {
		Items []struct {
			Currency, Account string
			Debit             amount `json:"closing_debit"`
			Credit            amount `json:"closing_credit"`
		}
	}
	c.get("/v1/books/trial-balance"+query, &report)
	closing := map[string]amount{}
	for _, row := range report.Items {
		closing[row.Currency+" "+row.Account] = row.Debit - row.Credit
	}
	return closing
}
