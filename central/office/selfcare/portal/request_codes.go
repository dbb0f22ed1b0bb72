package portal

import (
	"context"
	"io"

	"github.com/a-h/templ"

	"meridian/internal/web"
)

// The form fields of codes. Each has a hidden twin with the suffix sentTo, which holds the masked contact.
const (
	codeField        = "code"
	contactCodeField = "contact_code"
	sentTo           = "_sent_to"
)

// takeCodes moves the fields of CodeField out of Form, so that a confirmation does not carry an old code along.
func (r *Request) takeCodes() {
	r.codes = web.NewForm()
	for _, name := range []string{codeField, contactCodeField} {
		r.codes.Set(name, r.Form.Get(name))
		r.codes.Set(name+sentTo, r.Form.Get(name+sentTo))
		if r.Form.Values.Has(name + sentTo) { // otherwise it is the page's own field, such as a voucher's code
			r.Form.Values.Del(name)
			r.Form.Values.Del(name + sentTo)
		}
	}
}

// SendCode sends the customer a fresh code, and reports success. A refusal becomes an error of Form.
func (r *Request) SendCode(purpose Purpose) bool {
	return r.send(codeField, codeRequest{Purpose: purpose})
}

// SendContactCode is SendCode for the proof of a new phone number or e-mail address.
func (r *Request) SendContactCode(contact string) bool {
	return r.send(contactCodeField, codeRequest{ForNewContact, contact})
}

func (r *Request) send(field string, in codeRequest) bool {
	var sent sentCode
	if !r.Submitted() || !r.Submit(APIPath+"codes", in, &sent) {
		return false
	}
	r.codes.Set(field, "")
	r.codes.Set(field+sentTo, sent.To)
	return true
}

// CodeField is the input for the code of SendCode. It belongs inside Form.
func (r *Request) CodeField() templ.Component { return r.codeInput(codeField, web.T(r, "Code")) }

// ContactCodeField is the input for the code of SendContactCode.
func (r *Request) ContactCodeField() templ.Component {
	return r.codeInput(contactCodeField, web.T(r, "Code for the new contact"))
}

// codeInput is not marked as required, because the browser would then block the form's button Back.
func (r *Request) codeInput(name, label string) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		field := web.Field{Name: name, Label: label, Type: "numeric", Autocomplete: "one-time-code"}
		if to := r.codes.Get(name + sentTo); to != "" {
			field.Hint = web.T(ctx, "We sent it to {contact}. It is valid for 10 minutes.", web.LTR(ctx, to))
		}
		r.Form.Set(name, r.codes.Get(name))
		defer r.Form.Values.Del(name)
		return web.Group(r.codes.Hidden(name+sentTo), r.Form.Input(field)).Render(ctx, w)
	})
}

// Fresh returns what was typed into CodeField.
func (r *Request) Fresh() Fresh { return Fresh{r.codes.Get(codeField)} }

// NewContact returns a contact with what was typed into ContactCodeField.
func (r *Request) NewContact(contact string) NewContact {
	return NewContact{contact, r.codes.Get(contactCodeField)}
}
