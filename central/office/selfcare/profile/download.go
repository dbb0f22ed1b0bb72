package profile

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/web"
)

const downloadsPerHour = 5 // of one customer

// shape names the JSON fields to keep, at each level. A nil shape keeps everything, and * stands for any name.
type shape map[string]shape

func fields(names string, nested shape) shape {
	out := shape{}
	for name := range strings.FieldsSeq(names) {
		out[name] = nil
	}
	maps.Copy(out, nested)
	return out
}

// staffParts is what a customer gets of the features that have only an export for staff.
func staffParts() shape {
	return shape{
		"cards":         fields("saved_at", nil),
		"invoices":      fields("number kind state account_number date due_date period_from period_to currency net tax total open", nil),
		"notifications": fields("muted telegram_chat", shape{"messages": fields("channel subject text state created_at", nil)}),
		"bank":          {"payers": fields("name bank_account", nil), "transactions": fields("date amount currency party party_account text reference", nil)},
		"imported_history": {"*": {
			"entries":  fields("side at amount currency kind number", nil),
			"sessions": fields("login started_at stopped_at up_bytes down_bytes ip_address mac", nil),
		}},
	}
}

// downloadShape lists what may leave, so a field that is added to the staff's export stays out until it is named here.
func downloadShape() shape {
	return fields("exported_at", shape{
		"customer": fields("id kind name created_at language phones emails addresses document tax_number tax_branch_code", shape{
			"consents":      fields("purpose given at", nil),
			"accounts":      fields("id number currency balance postpaid credit_limit created_at", nil),
			"subscriptions": fields("id account login offering address birthday status created_at closed_at", nil),
		}),
		"payments": fields("id account_number amount reversed currency method at", nil),
		"orders":   fields("id login action offering status placed_at done_at", nil),
		"other":    fields("*", staffParts()),
	})
}

// trim removes from decoded JSON whatever the shape does not name.
func (s shape) trim(value any) {
	if s == nil {
		return
	}
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			s.trim(item)
		}
	case map[string]any:
		for name, item := range value {
			inner, kept := s[name]
			if !kept {
				inner, kept = s["*"]
			}
			if inner.trim(item); !kept {
				delete(value, name)
			}
		}
	}
}

func (s *service) download(ctx context.Context, c *portal.Call, _ struct{}) (api.File, error) {
	err := s.DB.Do(ctx, "profile.download", func(ctx context.Context, tx store.Tx) error {
		quota := throttle.Quota{Name: "data download " + c.Customer, Limit: downloadsPerHour, Window: time.Hour}
		if err := s.guard.Take(ctx, tx, web.Mark("too many downloads were requested"), quota); err != nil {
			return err
		}
		return s.Core.Access.Record(ctx, tx, access.Audit{Operator: c.User.Login, From: c.From, Action: "GET " + dataRoute,
			Object: "customer/" + c.Customer, Before: []byte("null"), After: []byte("null")})
	})
	if err != nil {
		return api.File{}, err
	}
	text, err := s.gather(ctx, c.Customer)
	return api.File{Name: "my-data.json", Write: func(w io.Writer) error {
		_, err := w.Write(text)
		return err
	}}, err
}

func (s *service) gather(ctx context.Context, customer string) ([]byte, error) {
	select {
	case s.exporting <- struct{}{}:
		defer func() { <-s.exporting }()
	case <-ctx.Done():
		return nil, fault.New(fault.Throttled, "", "", web.Mark("too many downloads were requested"), web.Mark("try again later"))
	}
	export, err := store.Read(ctx, s.DB, "profile.export", func(ctx context.Context, tx store.Tx) (records.Export, error) {
		return s.people.OwnExport(ctx, tx, customer, slices.Collect(maps.Keys(staffParts()))...)
	})
	if err != nil {
		return nil, err
	}
	if list, ok := export.Other["invoices"].([]invoices.InvoiceSummary); ok {
		export.Other["invoices"] = slices.DeleteFunc(list, func(v invoices.InvoiceSummary) bool { return v.State == "draft" })
	}
	text, err := json.Marshal(export)
	if err != nil {
		return nil, err
	}
	var data any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&data); err != nil {
		return nil, err
	}
	downloadShape().trim(data)
	return json.MarshalIndent(data, "", "  ")
}
