package survey

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"meridian/internal/format/tabular"
	"meridian/internal/takeover/pack"
)

var secretHeader = regexp.MustCompile(`(?i)passw|\bpass\b|pwd|secret|has[łl]o|contraseña|senha|парол|секрет|مرور`)

// key keeps a name's letters and digits, in lower case.
func key(name string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return unicode.ToLower(c)
		}
		return -1
	}, name)
}

func among(words, word string) bool { return slices.Contains(strings.Fields(words), word) }

// tableWords are parts of file names. The first table that fits wins, so that customer_payments holds payments.
var tableWords = [][2]string{
	{"payments", "payment receipt платеж оплат مدفوعات دفعات"},
	{"charges", "charge transaction fees списан начислен رسوم"},
	{"invoices", "invoice فواتير"},
	{"sessions", "session statistic radacct accounting сесси جلسات"},
	{"tickets", "ticket заявк обращен تذاكر"},
	{"equipment", "equipment inventory оборудован معدات"},
	{"plans", "plan tarif тариф باقات"},
	{"subscriptions", "service subscription услуг подключен خدمات اشتراكات"},
	{"nas", "router nas маршрутизатор"},
	{"accounts", "account лицев حسابات"},
	{"customers", "customer client subscriber user абонент клиент عملاء مشترك"},
}

// guessTable judges by the name of a worksheet first, and then by that of its file.
func guessTable(name string) string {
	for _, part := range slices.Backward(strings.Split(name, "/")) {
		for _, table := range tableWords {
			for word := range strings.FieldsSeq(table[1]) {
				if strings.Contains(key(part), word) {
					return table[0]
				}
			}
		}
	}
	return ""
}

// fieldWords are the usual headers of a field, in any table or in one. The name of a column of the subscriber import
// stands for all its headers. A speed without a unit is never guessed.
var fieldWords = map[string]string{
	"customers.id":           "customerid clientid userid uid",
	"customers.address":      "street street1 street2 city zipcode postcode адрес улица город العنوان",
	"customers.company":      "category customertype kind",
	"customers.company_name": "organization organisation организация",
	"customers.number":       "accountid customid",
	"accounts.id":            "accountid",
	"plans.id":               "planid tariffid",
	"subscriptions.id":       "serviceid subscriptionid",
	"nas.address":            "ip iphost host ipaddress nasip nasname",
	"invoices.number":        "invoicenumber",

	"name":         "firstname lastname surname title shortname фамилия название",
	"email":        "emails emailaddress mail почта",
	"tax_id":       "companytaxid vatid vatnumber taxnumber инн",
	"phone":        "phones",
	"note":         "notes comment description комментарий примечание ملاحظات",
	"since":        "registrationdate dateadded created createdat registered startdate billingstartdate датаподключения",
	"status":       "статус الحالة",
	"customer":     "customerid clientid userid uid",
	"account":      "accountid customerid clientid userid uid",
	"number":       "contract contractnumber accountnumber договор номердоговора лицевойсчет",
	"balance":      "accountbalance",
	"debt":         "долг задолженность",
	"postpaid":     "billingtype",
	"price":        "monthlyfee monthlyprice цена стоимость абонплата السعر",
	"tax_included": "vatincluded",
	"group":        "region",
	"down_kbps":    "downloadspeedkbps downloadkbps",
	"up_kbps":      "uploadspeedkbps uploadkbps",
	"down_mbps":    "downloadspeedmbps downloadmbps",
	"up_mbps":      "uploadspeedmbps uploadmbps",
	"plan":         "planid tariffid offering",
	"login":        "servicelogin pppoelogin pppoeusername",
	"password":     "servicepassword pppoepassword",
	"ends_at":      "enddate billingenddate",
	"paid_until":   "оплаченодо",
	"ip_address":   "ipv4",
	"mac":          "macaddress callingstationid",
	"secret":       "radiussecret sharedsecret",
	"vendor":       "nastype type",
	"due":          "duedate",
	"time":         "date datetime дата التاريخ",
	"amount":       "sum total сумма المبلغ",
	"method":       "paymenttype paymentmethod способоплаты",
	"reference":    "receiptnumber receipt",
	"subscription": "serviceid subscriptionid",
	"kind":         "category",
	"direction":    "type",
	"start":        "connected starttime acctstarttime",
	"stop":         "disconnected stoptime endtime acctstoptime",
	"up_bytes":     "upload acctinputoctets",
	"down_bytes":   "download acctoutputoctets",

	"billing_day":       "billday invoiceday деньсписания",
	"days_to_pay":       "paytime paymentterm paymentterms duedays",
	"payer_accounts":    "iban bankaccount расчетныйсчет",
	"service":           "servicetype servicekind типуслуги",
	"add_on":            "isaddon",
	"tax_rate":          "vatrate vatpercent taxpercent ндсpercent ставкандс",
	"price_without_tax": "netvalue pricenet ценабезндс",
	"in_arrears":        "billedinarrears backwardperiod",
	"discount_percent":  "pdiscount скидкаpercent",
	"discount_amount":   "vdiscount суммаскидки",
	"discount_until":    "discountend discountenddate скидкадо",
	"term_from":         "contractstart termstart",
	"term_until":        "termend minimumtermend commitmentend",
	"exit_fee":          "terminationfee earlyterminationfee",
	"paused_until":      "pauseend",

	"language":          "lang locale язык اللغة",
	"cashback_percent":  "cashback кешбэк кэшбэк",
	"next_plan":         "nexttariff tariffchange",
	"tickets.id":        "ticketid",
	"subject":           "title тема الموضوع",
	"text":              "message body текст",
	"opened_at":         "created createdat date дата",
	"serial":            "serialnumber sn серийныйномер",
	"equipment.model":   "product модель",
	"equipment.deposit": "залог",
}

func guessField(table, header string, fields []string, taken map[string]bool) string {
	if own := pack.OwnKey(header); own != "" && pack.HasOwnFields(table) {
		return pack.OwnPrefix + own
	}
	if key(header) == "netprice" { // it is an amount in most systems, and a flag in a package
		return ""
	}
	header = strings.TrimSuffix(header, " (custom attribute)") // as UISP marks its own fields
	for _, name := range []string{strings.ReplaceAll(header, "%", "percent"), header, tabular.SubscriberColumn(header)} {
		if field := fieldNamed(table, name, fields, taken); field != "" {
			return field
		}
	}
	return ""
}

func fieldNamed(table, header string, fields []string, taken map[string]bool) string {
	for _, field := range fields {
		words := key(field) + " " + fieldWords[field] + " " + fieldWords[table+"."+field]
		if among(words, key(header)) && (!taken[field] || pack.Joins(table, field)) {
			return field
		}
	}
	return ""
}

// valueWords are the values whose meaning is the same in every system. So "blocked" is not among them: in many
// systems a payment lifts it, and in others only staff do.
var valueWords = map[string]string{
	"active": "enabled активен активный نشط",
	"closed": "terminated deleted archived расторгнут",
	"cash":   "наличные نقدا",
	"bank":   "banktransfer wiretransfer банк",
	"card":   "creditcard карта بطاقة",
	"fee":    "service subscription абонплата",
	"tv":     "iptv television",
	"yes":    "true да نعم",
	"no":     "false нет لا",

	"1 month": "month monthly", "3 months": "quarterly", "1 year": "year yearly",
	"company.yes": "business company organization organisation", "company.no": "individual person private residential",
	"postpaid.yes": "postpaid", "postpaid.no": "prepaid",
}

func guessValue(field, value string) string {
	if among("blocked suspended transfer", key(value)) {
		return ""
	}
	for _, choice := range pack.Choices(field) {
		if among(key(choice)+" "+valueWords[choice]+" "+valueWords[field+"."+choice], key(value)) {
			return choice
		}
	}
	return ""
}
