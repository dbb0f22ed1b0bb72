package provider

import (
	"meridian/internal/pure/money"
)

// Receipt is a fiscal receipt under Russia's law 54-FZ. Its items add up to the order's amount.
type Receipt struct{ Items []Item }

// Item is a line of a receipt.
type Item struct {
	Amount  money.Amount
	VAT     string // NoVAT or a percentage; one that has no code stands for Settings.ReceiptVAT
	Advance bool   // it pays for later services, and not for the order's invoice
}

// NoVAT is the rate of a supply without VAT, which differs from 0 %.
const NoVAT = "none"

// cut keeps at most so many characters.
func cut(text string, most int) string {
	runes := []rune(text)
	return string(runes[:min(len(runes), most)])
}
