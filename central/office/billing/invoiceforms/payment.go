package invoiceforms

import (
	"cmp"
	"strconv"
	"strings"
	"unicode/utf8"

	"meridian/central/office/billing/invoices"
	"meridian/internal/format/pdf"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// payment says how to pay, or why there is nothing to pay.
func (w wording) payment(f *form) (err error) {
	v, bank := w.v, &w.v.Seller.Bank
	f.payment = present(
		fact{web.T(w, "Payee"), oneLine(v.Seller.Name)},
		fact{web.T(w, "Bank"), oneLine(bank.Name)},
		fact{"IBAN", web.LTR(w, inFours(bank.IBAN))},
		fact{"BIC", bank.BIC},
		fact{web.T(w, "Bank account"), web.LTR(w, bank.Account)},
		fact{web.T(w, "BIK"), bank.BIK},
		fact{web.T(w, "Corr. account"), bank.CorrespondentAccount},
	)
	switch {
	case v.State == invoices.Draft:
		f.payTitle = web.T(w, "Bank details")
	case v.Kind == invoices.KindCreditNote:
		f.payTitle, f.payment = web.T(w, "This amount is credited to your account."), nil
	case v.AmountDue() == 0:
		f.payTitle = web.T(w, "Nothing to pay. Thank you.")
	default:
		f.payTitle, f.qrLabel = web.T(w, "Please pay by {date}", w.day(v.Due)), web.T(w, "Scan to pay")
		if earlier := v.CarriedForward(); earlier > 0 && v.Edition >= invoices.OwnDueDateEdition {
			f.payTitle = web.T(w, "Please pay this invoice by {date}", w.day(v.Due))
			f.payment = append(f.payment, fact{web.T(w, "Due earlier"), w.money(earlier)})
		}
		f.payment = append(f.payment, fact{web.T(w, "Reference"), web.LTR(w, reference(v))})
		code := cmp.Or(epcCode(v), russianCode(v))
		if code == "" {
			code, f.qrLabel = plainCode(v), web.T(w, "Payment details")
		}
		f.qr, err = pdf.NewQR(code)
	}
	return err
}

func inFours(iban string) string {
	var b strings.Builder
	for i, r := range iban {
		if i > 0 && i%4 == 0 {
			b.WriteString(noBreak)
		}
		b.WriteRune(r)
	}
	return b.String()
}

// reference lets a bank transfer be matched to its invoice, or else to its account.
func reference(v *invoices.Invoice) string { return joined(" / ", v.Number, v.AccountNumber()) }

// cut shortens a text to a number of characters and of bytes, and puts it on one line.
func cut(text string, characters, bytes int) string {
	text = oneLine(text)
	for i, r := range text {
		if characters--; characters < 0 || i+utf8.RuneLen(r) > bytes {
			return strings.TrimSpace(text[:i])
		}
	}
	return text
}

// epcCode is a SEPA credit transfer (EPC069-12, version 002, UTF-8), or "" if it cannot be one.
func epcCode(v *invoices.Invoice) string {
	const maxBytes, maxAmount = 331, 1_000_000_000 * money.Micro
	bank := &v.Seller.Bank
	if v.Currency != "EUR" || bank.IBAN == "" || v.AmountDue() >= maxAmount {
		return ""
	}
	head := "BCD\n002\n1\nSCT\n" + bank.BIC + "\n"
	// The purpose code and the structured reference stay empty.
	tail := "\n" + bank.IBAN + "\nEUR" + invoices.AmountText(v.AmountDue(), v.Currency) + "\n\n\n" + cut(reference(v), 140, 140)
	return head + cut(v.Seller.Name, 70, maxBytes-len(head)-len(tail)) + tail
}

// russianCode is a payment order (GOST R 56042-2014, UTF-8), or "" if it cannot be one.
func russianCode(v *invoices.Invoice) string {
	const maxRequiredBytes = 300
	bank := &v.Seller.Bank
	if v.Currency != "RUB" || bank.Account == "" || bank.BIK == "" || bank.Name == "" {
		return ""
	}
	field := func(key, value string, characters, bytes int) string {
		if value == "" {
			return ""
		}
		return "|" + key + "=" + cut(strings.ReplaceAll(value, "|", " "), characters, bytes)
	}
	account := "|PersonalAcc=" + bank.Account + field("BankName", bank.Name, 45, 90) + "|BIC=" + bank.BIK +
		"|CorrespAcc=" + cmp.Or(bank.CorrespondentAccount, "0")
	return "ST00012" + field("Name", v.Seller.Name, 160, maxRequiredBytes-len(account)-len("|Name=")) + account +
		"|Sum=" + strconv.FormatInt(int64(v.AmountDue()/v.Currency.MinorUnit()), 10) +
		field("Purpose", "Оплата по счёту "+reference(v), 210, 210) +
		field("PayeeINN", v.Seller.TaxID, 12, 12) + field("KPP", v.Seller.TaxBranchCode, 9, 9) + field("PersAcc", v.AccountNumber(), 30, 30)
}

// plainCode is text to copy into a banking app.
func plainCode(v *invoices.Invoice) string {
	bank := &v.Seller.Bank
	return strings.Join(nonEmpty(cut(v.Seller.Name, 70, 140), cmp.Or(bank.IBAN, bank.Account), cmp.Or(bank.BIC, bank.BIK),
		invoices.AmountText(v.AmountDue(), v.Currency)+" "+string(v.Currency), reference(v)), "\n")
}
