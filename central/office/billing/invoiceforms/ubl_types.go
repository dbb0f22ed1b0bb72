package invoiceforms

import "encoding/xml"

// The parts of UBL 2.1 that EN 16931 uses. The schema fixes the order of the fields. A type serves the Invoice and
// the CreditNote, so some of its fields are alternatives.

type ublDocument struct {
	XMLName   xml.Name
	Namespace string `xml:"xmlns,attr"`
	CAC       string `xml:"xmlns:cac,attr"`
	CBC       string `xml:"xmlns:cbc,attr"`

	Customization   string           `xml:"cbc:CustomizationID,omitempty"`
	ID              string           `xml:"cbc:ID"`
	IssueDate       string           `xml:"cbc:IssueDate"`
	DueDate         string           `xml:"cbc:DueDate,omitempty"`
	InvoiceType     string           `xml:"cbc:InvoiceTypeCode,omitempty"`
	CreditNoteType  string           `xml:"cbc:CreditNoteTypeCode,omitempty"`
	Note            string           `xml:"cbc:Note,omitempty"`
	Currency        string           `xml:"cbc:DocumentCurrencyCode"`
	Period          *ublPeriod       `xml:"cac:InvoicePeriod"`
	Corrects        *ublReference    `xml:"cac:BillingReference"`
	Seller          ublParty         `xml:"cac:AccountingSupplierParty>cac:Party"`
	Buyer           ublParty         `xml:"cac:AccountingCustomerParty>cac:Party"`
	Means           *ublPaymentMeans `xml:"cac:PaymentMeans"`
	Terms           *ublNote         `xml:"cac:PaymentTerms"`
	Tax             ublAmount        `xml:"cac:TaxTotal>cbc:TaxAmount"`
	Taxes           []ublTax         `xml:"cac:TaxTotal>cac:TaxSubtotal"`
	Totals          ublTotals        `xml:"cac:LegalMonetaryTotal"`
	InvoiceLines    []ublLine        `xml:"cac:InvoiceLine"`
	CreditNoteLines []ublLine        `xml:"cac:CreditNoteLine"`
}

type ublAmount struct {
	Currency string `xml:"currencyID,attr"`
	Value    string `xml:",chardata"`
}

type ublQuantity struct {
	Unit  string `xml:"unitCode,attr"`
	Value int64  `xml:",chardata"`
}

type ublID struct {
	ID string `xml:"cbc:ID"`
}

type ublName struct {
	Name string `xml:"cbc:Name"`
}

type ublNote struct {
	Note string `xml:"cbc:Note"`
}

type ublPeriod struct {
	Start string `xml:"cbc:StartDate"`
	End   string `xml:"cbc:EndDate"`
}

type ublReference struct {
	ID        string `xml:"cac:InvoiceDocumentReference>cbc:ID"`
	IssueDate string `xml:"cac:InvoiceDocumentReference>cbc:IssueDate"`
}

type ublParty struct {
	ID          *ublID        `xml:"cac:PartyIdentification"`
	TradingName *ublName      `xml:"cac:PartyName"`
	Address     ublAddress    `xml:"cac:PostalAddress"`
	TaxID       *ublTaxScheme `xml:"cac:PartyTaxScheme"`
	Legal       ublLegal      `xml:"cac:PartyLegalEntity"`
	Contact     *ublContact   `xml:"cac:Contact"`
}

type ublAddress struct {
	Street   string      `xml:"cbc:StreetName,omitempty"`
	District string      `xml:"cbc:AdditionalStreetName,omitempty"`
	City     string      `xml:"cbc:CityName,omitempty"`
	Postcode string      `xml:"cbc:PostalZone,omitempty"`
	Province string      `xml:"cbc:CountrySubentity,omitempty"`
	Country  *ublCountry `xml:"cac:Country"`
}

type ublCountry struct {
	Code string `xml:"cbc:IdentificationCode"`
}

type ublTaxScheme struct {
	ID     string `xml:"cbc:CompanyID"`
	Scheme ublID  `xml:"cac:TaxScheme"`
}

type ublLegal struct {
	Name string `xml:"cbc:RegistrationName"`
	ID   string `xml:"cbc:CompanyID,omitempty"`
}

type ublContact struct {
	Phone string `xml:"cbc:Telephone,omitempty"`
	Email string `xml:"cbc:ElectronicMail,omitempty"`
}

type ublPaymentMeans struct {
	Code      string `xml:"cbc:PaymentMeansCode"`
	Reference string `xml:"cbc:PaymentID"`
	Account   struct {
		ID   string `xml:"cbc:ID"`
		Name string `xml:"cbc:Name"`
		Bank *ublID `xml:"cac:FinancialInstitutionBranch"`
	} `xml:"cac:PayeeFinancialAccount"`
}

type ublTax struct {
	Net      ublAmount   `xml:"cbc:TaxableAmount"`
	Tax      ublAmount   `xml:"cbc:TaxAmount"`
	Category ublCategory `xml:"cac:TaxCategory"`
}

type ublCategory struct {
	ID         string `xml:"cbc:ID"`
	Percent    string `xml:"cbc:Percent,omitempty"`
	ReasonCode string `xml:"cbc:TaxExemptionReasonCode,omitempty"`
	Reason     string `xml:"cbc:TaxExemptionReason,omitempty"`
	Scheme     ublID  `xml:"cac:TaxScheme"`
}

type ublTotals struct {
	Lines   ublAmount  `xml:"cbc:LineExtensionAmount"`
	Net     ublAmount  `xml:"cbc:TaxExclusiveAmount"`
	Total   ublAmount  `xml:"cbc:TaxInclusiveAmount"`
	Prepaid *ublAmount `xml:"cbc:PrepaidAmount"`
	Payable ublAmount  `xml:"cbc:PayableAmount"`
}

type ublLine struct {
	ID       int           `xml:"cbc:ID"`
	Invoiced *ublQuantity  `xml:"cbc:InvoicedQuantity"`
	Credited *ublQuantity  `xml:"cbc:CreditedQuantity"`
	Net      ublAmount     `xml:"cbc:LineExtensionAmount"`
	Branch   string        `xml:"cbc:AccountingCost,omitempty"`
	Period   *ublPeriod    `xml:"cac:InvoicePeriod"`
	Discount *ublAllowance `xml:"cac:AllowanceCharge"`
	Item     ublItem       `xml:"cac:Item"`
	Price    ublAmount     `xml:"cac:Price>cbc:PriceAmount"`
	Per      ublQuantity   `xml:"cac:Price>cbc:BaseQuantity"`
}

type ublItem struct {
	Service  string      `xml:"cbc:Description,omitempty"`
	Name     string      `xml:"cbc:Name"`
	Category ublCategory `xml:"cac:ClassifiedTaxCategory"`
}

type ublAllowance struct {
	Charge bool      `xml:"cbc:ChargeIndicator"`
	Code   string    `xml:"cbc:AllowanceChargeReasonCode"`
	Amount ublAmount `xml:"cbc:Amount"`
}
