package records

import (
	"cmp"
	"errors"
	"maps"
	"reflect"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/customers/records/ownfields"
)

// recordField says what masking, merging and the audit log do with one field of a record.
type recordField struct {
	name  string
	value func(*Record) any
	mask  func(*Record)                  // nil unless the field is personal
	merge func(into, from *Record) error // nil if the customer who stays keeps theirs
}

// fieldOf describes the field at a place in a record. mask and merge may be nil, and change no argument.
func fieldOf[T any](name string, at func(*Record) *T, mask func(T) T, merge func(own, other T) (T, error)) recordField {
	f := recordField{name: name, value: func(r *Record) any { return *at(r) }}
	if mask != nil {
		f.mask = func(r *Record) { *at(r) = mask(*at(r)) }
	}
	if merge != nil {
		f.merge = func(into, from *Record) (err error) {
			*at(into), err = merge(*at(into), *at(from))
			return err
		}
	}
	return f
}

var builtInFields = []recordField{
	fieldOf("name", func(r *Record) *string { return &r.Name }, nil, nil),
	fieldOf("segment", func(r *Record) *string { return &r.Segment }, nil, ownOrOther),
	fieldOf("parent", func(r *Record) *string { return &r.Parent }, nil, nil),
	fieldOf("unit", func(r *Record) *string { return &r.Unit }, nil, nil),
	fieldOf("language", func(r *Record) *string { return &r.Language }, nil, ownOrOther),
	fieldOf("credit_class", func(r *Record) *string { return &r.CreditClass }, nil, ownOrOther),
	fieldOf("tags", func(r *Record) *[]string { return &r.Tags }, nil, both(maxTags, foldTag)),
	fieldOf("consents", func(r *Record) *[]Consent { return &r.Consents }, nil, latestConsents),
	fieldOf("phones", func(r *Record) *[]string { return &r.Phones }, maskEach(normal.MaskPhone),
		both(maxContacts, func(phone string) string { return phone[max(len(phone)-9, 0):] })),
	fieldOf("emails", func(r *Record) *[]string { return &r.Emails }, maskEach(normal.MaskEmail), both(maxContacts, foldTag)),
	fieldOf("addresses", func(r *Record) *[]Address { return &r.Addresses }, maskEach(maskAddress),
		both(maxContacts, func(a Address) Address { return a })),
	fieldOf("document", func(r *Record) **Document { return &r.Document }, maskDocument,
		agreed("their identity documents differ", func(d *Document) string { return normal.Code(d.Number) })),
	fieldOf("tax_number", func(r *Record) *string { return &r.TaxNumber }, normal.MaskCode,
		mergeTaxNumbers),
	fieldOf("tax_branch_code", func(r *Record) *string { return &r.TaxBranchCode }, normal.MaskText, ownOrOther),
}

// recordFields is the table of fields: the built-in ones, and the operator's own that any of the records has.
func recordFields(records ...*Record) []recordField {
	plain, personal := map[string]string{}, map[string]string{}
	for _, r := range records {
		maps.Copy(plain, r.Own)
		maps.Copy(personal, r.OwnPersonal)
	}
	all := slices.Clip(builtInFields)
	for _, key := range slices.Sorted(maps.Keys(plain)) {
		all = append(all, ownField(key, func(r *Record) *map[string]string { return &r.Own }, nil, ownOrOther))
	}
	for _, key := range slices.Sorted(maps.Keys(personal)) {
		all = append(all, ownField(key, func(r *Record) *map[string]string { return &r.OwnPersonal }, ownfields.Masked,
			agreed("their values of the field "+key+" differ", ownfields.Fold)))
	}
	return all
}

func ownField(key string, at func(*Record) *map[string]string, mask func(map[string]string) map[string]string,
	merge func(own, other string) (string, error)) recordField {
	f := fieldOf(ownfields.Prefix+key, at, mask, func(own, other map[string]string) (map[string]string, error) {
		value, err := merge(own[key], other[key])
		return ownfields.With(own, key, value), err
	})
	f.value = func(r *Record) any { return (*at(r))[key] }
	return f
}

// changedFields names the fields in which two versions of a customer differ.
func changedFields(before, after *Record) (changed []string) {
	for _, f := range recordFields(before, after) {
		if !reflect.DeepEqual(f.value(before), f.value(after)) {
			changed = append(changed, f.name)
		}
	}
	return changed
}

// masked keeps enough of each value for a caller to confirm it.
func (p *Personal) masked() Personal {
	r := &Record{Personal: *p}
	for _, f := range recordFields(r) {
		if f.mask != nil {
			f.mask(r)
		}
	}
	return r.Personal
}

// absorb adds a duplicate's details to r. It refuses if personal data would be lost.
func (r *Record) absorb(from *Record) error {
	if r.Kind != from.Kind {
		return fault.New(fault.Conflict, "into", r.ID, "one is a person and the other a company",
			"keep them as two customers")
	}
	for _, f := range slices.Backward(recordFields(r, from)) {
		if f.merge == nil {
			continue
		}
		if refusal, refused := errors.AsType[*fault.Error](f.merge(r, from)); refused {
			return fault.New(fault.Conflict, "into", r.ID, refusal.Message, refusal.Remedy)
		}
	}
	return nil
}

func maskEach[T any](mask func(T) T) func([]T) []T {
	return func(list []T) (out []T) {
		for _, value := range list {
			out = append(out, mask(value))
		}
		return out
	}
}

func maskAddress(a Address) Address {
	return Address{Kind: a.Kind, Street: normal.MaskText(a.Street), City: a.City, Country: a.Country}
}

func maskDocument(d *Document) *Document {
	if d == nil {
		return nil
	}
	return &Document{Kind: d.Kind, Number: normal.MaskCode(d.Number)}
}

func ownOrOther(own, other string) (string, error) { return cmp.Or(own, other), nil }

// agreed merges a value that both records may have only if it is the same.
func agreed[T comparable](message string, key func(T) string) func(own, other T) (T, error) {
	return func(own, other T) (T, error) {
		var none T
		if own != none && other != none && key(own) != key(other) {
			return own, fault.New(fault.Conflict, "", "", message, "if they are the same, correct or remove one number first")
		}
		return cmp.Or(own, other), nil
	}
}

// mergeTaxNumbers keeps the notation that has the country's prefix.
func mergeTaxNumbers(own, other string) (string, error) {
	if !normal.SameTaxNumber(own, other) {
		return agreed("their tax numbers differ", normal.Code)(own, other)
	}
	if len(normal.Code(other)) > len(normal.Code(own)) {
		return other, nil
	}
	return own, nil
}

// both merges lists.
func both[T any, K comparable](most int, key func(T) K) func(own, other []T) ([]T, error) {
	return func(own, other []T) ([]T, error) {
		all := union(own, other, func(a, b T) bool { return key(a) == key(b) })
		if len(all) > most {
			const message = "together they have more than 10 contacts of one kind, or more than 20 tags"
			return own, fault.New(fault.Conflict, "", "", message, "remove some first")
		}
		return all, nil
	}
}

func latestConsents(own, other []Consent) ([]Consent, error) {
	all := slices.Concat(own, other)
	slices.SortStableFunc(all, func(a, b Consent) int { return b.At.Compare(a.At) })
	return union(nil, all, func(a, b Consent) bool { return a.Purpose == b.Purpose }), nil
}
