package tabular

// Parts of the headers under which other systems export the end of the paid time, and a service's status.
const (
	likePaidUntil = "paid until till thru through expir validto billedto chargedto renew enddate endsat periodend " +
		"nextbill nextcharge nextdue nextfee nextinvoice nextpay bezahlt gültig ablauf " +
		"оплач действуетдо окончани истека следующ مدفوع انتهاء حتى"
	likeStatus = "status state active enable disable locked barred suspend frozen paused terminated closed cancel " +
		"deleted aktiv gesperrt статус состояни активен активн блокир отключ заморож приостанов расторг " +
		"حالة نشط محظور موقوف"
)

// SubscriberColumns lists the columns of a subscriber file. The import reads them, and a takeover's mapping proposes them.
func SubscriberColumns() []Column {
	return []Column{
		{Name: "name", Required: true, Aliases: []string{"full name", "customer name", "ФИО", "имя", "الاسم"}},
		{Name: "login", Required: true, Aliases: []string{"username", "логин", "اسم المستخدم"}},
		{Name: "password", Required: true, Secret: true, Aliases: []string{"passwd", "пароль", "كلمة المرور"}},
		{Name: "offering", Required: true, Aliases: []string{"tariff", "plan", "тариф", "الباقة"}},
		{Name: "balance", Required: true, Money: true, Aliases: []string{"opening balance", "баланс", "الرصيد"}},
		{Name: "paid_until", Resembles: likePaidUntil,
			Aliases: []string{"paid to", "paid till", "paid through", "оплачено до", "مدفوع حتى"}},
		{Name: "status", Resembles: likeStatus, Aliases: []string{"статус", "الحالة"}},
		{Name: "due_date"},
		{Name: "region"},
		{Name: "currency", Aliases: []string{"валюта", "العملة"}},
		{Name: "account_id", Aliases: []string{"account"}},
		{Name: "customer_id"},
		{Name: "subscription_id"},
		{Name: "kind"},
		{Name: "segment"},
		{Name: "channel"},
		{Name: "ip_address", Aliases: []string{"ip", "fixed address", "fixed ip", "static ip", "Framed-IP-Address", "IP-адрес"}},
		{Name: "since", Aliases: []string{"customer since"}},
		{Name: "birthday", Aliases: []string{"date of birth"}},
		{Name: "phone", Aliases: []string{"phones", "phone number", "telephone", "mobile", "телефон", "الهاتف"}},
		{Name: "email", Aliases: []string{"emails", "e-mail", "электронная почта", "البريد الإلكتروني"}},
		{Name: "imsi"},
		{Name: "msisdn"},
	}
}

// SubscriberColumn returns the name of the one of SubscriberColumns that a header stands for, or "".
func SubscriberColumn(header string) string {
	r := Reader{schema: Schema{Columns: SubscriberColumns()}}
	for name := range r.asHeader(record{cells: []string{header}}).index {
		return name
	}
	return ""
}
