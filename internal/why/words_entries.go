package why

// entryWords are the templates of ledger entries, by the kind's name in the books,
// and of what the centre books itself.
type entryWords struct {
	language  Language
	entries   map[string]string
	details   map[string]string // outcomes
	cash      string
	balance   string // id
	allowance string // name
	version   string // offering, version
	unknown   string // pieces that are not known
	nothing   string // no pieces
	more      string // count
	tax       string // code, percentage, amount
	share     string // partner, percentage, amount
}

func englishEntries() entryWords {
	return entryWords{
		language: English,
		entries: map[string]string{
			"epoch":               "Region {region} begins epoch {epoch} of its ledger.",
			"usage":               "Usage of {service} from {from} to {to}, under {offering}: {pieces}.",
			"charge":              "{amount} from {bucket} for {service} from {from} to {to}, under {offering}: {pieces}.",
			"recurring":           "{amount} from {bucket}: {charge}",
			"order_debit":         "{amount} from {bucket} by order {ref}, reason: {reason}.",
			"order_debit_sent":    "{amount} from {bucket} to account {detail} by order {ref}.",
			"taken":               "Region {region} received {amount} and credited it to {bucket}, reference {ref}.",
			"returned":            "Region {region} returned {amount} of {bucket} to the centre. The subscriber's total is unchanged.",
			"borrowed":            "Region {region} added {amount} of offline credit to {bucket} while it could not reach the centre.",
			"repaid":              "{amount} from {bucket} repaid offline credit from region {region}.",
			"overrun":             "{amount} for {quantity} that no balance could pay, {detail}: {service} from {from} to {to}, under {offering}: {pieces}.",
			"quarantine":          "Usage of session {session} ({octets}) was recorded but not charged: {detail}.",
			"order":               "Order {ref}: {detail}.",
			"nas_totals":          "NAS {nas} counted {quantity} new sessions and {octets} from {from} to {to}.",
			"given":               "{amount} of {detail} was allocated for the period starting {from}.",
			"expired":             "{amount} of {detail} expired.",
			"refund":              "{amount} was refunded to {bucket}, because {service} from {from} to {to} became cheaper under {offering}: {pieces}.",
			"overrun_reversed":    "{amount} of unpaid usage ({detail}) was cancelled, because {service} from {from} to {to} became cheaper under {offering}: {pieces}.",
			"given_by":            "{amount} to {bucket}: threshold {detail} was reached.",
			"expired_by":          "{amount} from {bucket}: threshold {detail} was reached.",
			"borrowed_ahead":      "{amount} of {detail} was used in advance from the next period.",
			"repaid_ahead":        "{amount} of {detail} was deducted to cover earlier overage.",
			"expired_ahead":       "{amount} of {detail} was used in advance in the previous region and will be deducted from the next periods.",
			"given_over":          "{amount} of {detail} was used in advance and is written off, because no further period follows in this region.",
			"notice":              "Threshold {ref} was reached; remaining {detail}: {quantity}.",
			"one_time":            "{amount} from {bucket}: {charge}",
			"credit":              "{amount} to {bucket}: {charge}",
			"owed":                "{amount} is owed, because no balance could pay it: {charge}",
			"closed":              "The subscription ended, and region {region} closed it.",
			"home_released":       "The account and all its subscriptions moved from region {region} to region {detail}, by order {ref}.",
			"period_closed":       "Region {region} has recorded all usage before {until}. Usage that arrives later is booked as an adjustment.",
			"fee_begun":           "A fee charged in arrears accrues from {from}.",
			"bonus":               "{amount} to {bucket}: {detail}, a bonus for payment {ref}.",
			"bonus_newcomer":      "{amount} to {bucket}: {detail}, a bonus for a new customer's first payment, {ref}.",
			"promoted":            "{amount} was counted against the overall limit of promotion {detail}, for {ref}.",
			"bonus_back":          "{amount} from {bucket}: the bonus {detail} was withdrawn, because payment {ref} was reversed.",
			"bonus_back_newcomer": "{amount} from {bucket}: the bonus {detail} was withdrawn, because a new customer's first payment, {ref}, was reversed.",

			"opening_balance": "An opening balance of {amount} was imported from the previous billing system.",
			"opening_debt":    "A debt of {amount} was imported from the previous billing system. Payments clear it first.",

			"payment":    "{amount} was paid by {detail}, reference {ref}, and credited to {bucket}.",
			"chargeback": "{amount} of payment {ref} was reversed, reason: {reason}.",
			"correction": "Usage of session {session} was re-rated under {offering}, at {quantity}: {detail}.",
		},
		details: map[string]string{"executed": "executed", "refused": "refused", "owed": "owed", "absorbed": "absorbed by the provider",
			"back": "%s is refunded to %s", "debt": "the debt changes by %s", "bears": "the amount absorbed by the provider changes by %s", "waived": "%s is waived", "same": "nothing changes"},
		cash: "the cash balance", balance: "balance %s", allowance: "the allowance %s", version: "%s, version %d",
		unknown: "no breakdown is available", nothing: "nothing is charged", more: "and %d more",
		tax: " Tax %s, %s, is included: %s.", share: " Share of partner %s, %s: %s.",
	}
}

func russianEntries() entryWords {
	return entryWords{
		language: Russian,
		entries: map[string]string{
			"epoch":               "Регион {region} начинает эпоху {epoch} своего журнала.",
			"usage":               "Услуга {service} с {from} по {to}, тариф «{offering}»: {pieces}.",
			"charge":              "{amount}, списано с: {bucket}. Услуга {service} с {from} по {to}, тариф «{offering}»: {pieces}.",
			"recurring":           "{amount}, списано с: {bucket}. {charge}",
			"order_debit":         "{amount}, списано с: {bucket}, по распоряжению {ref}, причина: {reason}.",
			"order_debit_sent":    "{amount}, списано с: {bucket}, в пользу счёта {detail}, по распоряжению {ref}.",
			"taken":               "{amount} принято в регионе {region} и зачислено на: {bucket}, документ {ref}.",
			"returned":            "Регион {region} возвращает центру {amount}, {bucket}; у абонента остаётся столько же.",
			"borrowed":            "Регион {region} без связи с центром даёт в долг {amount}, {bucket}.",
			"repaid":              "{amount}, списано с: {bucket}, в погашение долга региону {region}.",
			"overrun":             "{amount} за {quantity} сверх всех балансов, {detail}. Услуга {service} с {from} по {to}, тариф «{offering}»: {pieces}.",
			"quarantine":          "Трафик сессии {session} ({octets}) учтён без оплаты: {detail}.",
			"order":               "Распоряжение {ref}: {detail}.",
			"nas_totals":          "NAS {nas}: новых сессий {quantity}, объём {octets}, с {from} по {to}.",
			"given":               "Начислено {amount}, пакет {detail}, за период с {from}.",
			"expired":             "Сгорает {amount}, пакет {detail}: срок истёк.",
			"refund":              "{amount} возвращается на: {bucket}. Услуга {service} с {from} по {to} подешевела, тариф «{offering}»: {pieces}.",
			"overrun_reversed":    "{amount} из того, что не оплатил ни один баланс, больше не начисляется, {detail}. Услуга {service} с {from} по {to} подешевела, тариф «{offering}»: {pieces}.",
			"given_by":            "{amount}, зачислено на: {bucket}. Достигнут порог {detail}.",
			"expired_by":          "{amount}, списано с: {bucket}. Достигнут порог {detail}.",
			"borrowed_ahead":      "{amount}, пакет {detail}: израсходовано в счёт следующего периода.",
			"repaid_ahead":        "{amount}, пакет {detail}: зачтено за израсходованное заранее.",
			"expired_ahead":       "{amount}, пакет {detail}: израсходовано заранее в прежнем регионе, зачтётся в следующих периодах.",
			"given_over":          "{amount}, пакет {detail}: израсходовано в счёт периодов, которых здесь не будет; сумма списана.",
			"notice":              "Достигнут порог {ref}; остаток {detail}: {quantity}.",
			"one_time":            "{amount}, списано с: {bucket}. {charge}",
			"credit":              "{amount}, зачислено на: {bucket}. {charge}",
			"owed":                "{amount} в долг: не хватило средств. {charge}",
			"closed":              "Подписка завершена: регион {region} закрыл её.",
			"home_released":       "Счёт со всеми подписками переходит из региона {region} в регион {detail} по распоряжению {ref}.",
			"period_closed":       "Регион {region} записал всё использование до {until}; что придёт позже, будет корректировкой.",
			"fee_begun":           "Плата, которая вносится впоследствии, считается с {from}.",
			"bonus":               "{amount}, зачислено на: {bucket}. {detail}, за платёж {ref}.",
			"bonus_newcomer":      "{amount}, зачислено на: {bucket}. {detail}, за первый платёж нового клиента, {ref}.",
			"promoted":            "{amount} из общего лимита акции {detail}, основание: {ref}.",
			"bonus_back":          "{amount}, списано с: {bucket}. {detail}: платёж {ref}, за который это дано, отозван.",
			"bonus_back_newcomer": "{amount}, списано с: {bucket}. {detail}: первый платёж нового клиента, {ref}, за который это дано, отозван.",

			"opening_balance": "Начальный остаток {amount} перенесён из прежней биллинговой системы.",
			"opening_debt":    "Долг {amount} перенесён из прежней биллинговой системы. Платежи сначала погашают его.",

			"payment":    "Платёж {amount} ({detail}), документ {ref}, зачислен на: {bucket}.",
			"chargeback": "{amount} платежа {ref} отозвано, причина: {reason}.",
			"correction": "Трафик сессии {session} пересчитан по тарифу «{offering}», стоимость {quantity}: {detail}.",
		},
		details: map[string]string{"executed": "выполнено", "refused": "отклонено", "owed": "в долг", "absorbed": "за счёт оператора",
			"back": "%s возвращается на: %s", "debt": "долг меняется на %s", "bears": "расход оператора меняется на %s", "waived": "%s прощено", "same": "без изменений"},
		cash: "денежный баланс", balance: "баланс %s", allowance: "пакет %s", version: "%s, версия %d",
		unknown: "состав неизвестен", nothing: "ничего не начислено", more: "и ещё %d",
		tax: " Включая налог %s, %s: %s.", share: " Партнёру %s, %s: %s.",
	}
}

func arabicEntries() entryWords {
	return entryWords{
		language: Arabic,
		entries: map[string]string{
			"epoch":               "تبدأ المنطقة {region} الحقبة {epoch} من سجلها.",
			"usage":               "الخدمة {service} من {from} إلى {to} حسب {offering}: {pieces}.",
			"charge":              "{amount} من {bucket} عن الخدمة {service} من {from} إلى {to} حسب {offering}: {pieces}.",
			"recurring":           "{amount} من {bucket}: {charge}",
			"order_debit":         "{amount} من {bucket} بموجب الأمر {ref}، السبب: {reason}.",
			"order_debit_sent":    "{amount} من {bucket} إلى الحساب {detail} بموجب الأمر {ref}.",
			"taken":               "استلمت المنطقة {region} مبلغ {amount} وأُضيف إلى {bucket}، المرجع {ref}.",
			"returned":            "تعيد المنطقة {region} إلى المركز {amount} من {bucket}، ويبقى للمشترك ما كان له.",
			"borrowed":            "المنطقة {region} دون اتصال بالمركز تُقرض {amount} إلى {bucket}.",
			"repaid":              "{amount} من {bucket} سدادًا لما أقرضته المنطقة {region}.",
			"overrun":             "{amount} عن {quantity} لم يكفِ لها أي رصيد، {detail}. الخدمة {service} من {from} إلى {to} حسب {offering}: {pieces}.",
			"quarantine":          "استخدام الجلسة {session} ({octets}) مسجل دون احتساب: {detail}.",
			"order":               "الأمر {ref}: {detail}.",
			"nas_totals":          "الجهاز {nas}: {quantity} جلسات جديدة و{octets} من {from} إلى {to}.",
			"given":               "مُنح {amount} من {detail} للفترة من {from}.",
			"expired":             "انتهت صلاحية {amount} من {detail}.",
			"refund":              "يُعاد {amount} إلى {bucket}: أصبحت الخدمة {service} من {from} إلى {to} أرخص حسب {offering}: {pieces}.",
			"overrun_reversed":    "{amount} مما لم يدفعه أي رصيد لم يعد محسوبًا، {detail}: أصبحت الخدمة {service} من {from} إلى {to} أرخص حسب {offering}: {pieces}.",
			"given_by":            "أضيف {amount} إلى {bucket}: بلوغ الحد {detail}.",
			"expired_by":          "خُصم {amount} من {bucket}: بلوغ الحد {detail}.",
			"borrowed_ahead":      "استُخدم {amount} من {detail} مقدمًا من الفترة التالية.",
			"repaid_ahead":        "خُصم {amount} من {detail} مقابل ما استُخدم مقدمًا.",
			"expired_ahead":       "استُخدم {amount} من {detail} مقدمًا في المنطقة السابقة، وسيُخصم من الفترات التالية.",
			"given_over":          "استُخدم {amount} من {detail} مقدمًا من فترات لن تأتي هنا، وقد مُنح.",
			"notice":              "بُلغ الحد {ref}، والمتبقي من {detail}: {quantity}.",
			"one_time":            "{amount} من {bucket}: {charge}",
			"credit":              "{amount} إلى {bucket}: {charge}",
			"owed":                "{amount} دين لم يكفِ له أي رصيد: {charge}",
			"closed":              "انتهى الاشتراك وأغلقته المنطقة {region}.",
			"home_released":       "ينتقل الحساب بكل اشتراكاته من المنطقة {region} إلى المنطقة {detail} بموجب الأمر {ref}.",
			"period_closed":       "سجّلت المنطقة {region} كل الاستخدام السابق على {until}؛ وما يصل بعد ذلك تعديل له.",
			"fee_begun":           "رسم يُدفع لاحقًا، يُحسب ابتداءً من {from}.",
			"bonus":               "أُضيف {amount} إلى {bucket}: {detail}، مكافأة على الدفعة {ref}.",
			"bonus_newcomer":      "أُضيف {amount} إلى {bucket}: {detail}، مكافأة على أول دفعة لعميل جديد، {ref}.",
			"promoted":            "{amount} من الحد الإجمالي للعرض {detail}، عن {ref}.",
			"bonus_back":          "خُصم {amount} من {bucket}: {detail}، مُنحت على الدفعة {ref} التي استُردّت.",
			"bonus_back_newcomer": "خُصم {amount} من {bucket}: {detail}، مُنحت على أول دفعة لعميل جديد، {ref}، التي استُردّت.",

			"opening_balance": "نُقل رصيد افتتاحي قدره {amount} من نظام الفوترة السابق.",
			"opening_debt":    "نُقل دين قدره {amount} من نظام الفوترة السابق. تسدده الدفعات أولاً.",

			"payment":    "دُفع {amount} ({detail})، المرجع {ref}، وأُضيف إلى {bucket}.",
			"chargeback": "استُرد {amount} من الدفعة {ref}، السبب: {reason}.",
			"correction": "أُعيد تسعير استخدام الجلسة {session} حسب {offering} بمبلغ {quantity}: {detail}.",
		},
		details: map[string]string{"executed": "نُفّذ", "refused": "رُفض", "owed": "دين", "absorbed": "على حساب المشغّل",
			"back": "يُعاد %s إلى %s", "debt": "يتغير الدين بمقدار %s", "bears": "يتغير ما يتحمله المشغّل بمقدار %s", "waived": "أُسقط %s", "same": "لا تغيير"},
		cash: "الرصيد النقدي", balance: "الرصيد %s", allowance: "الباقة %s", version: "%s، الإصدار %d",
		unknown: "تفاصيل غير معروفة", nothing: "لا مبلغ", more: "و%d أخرى",
		tax: " شامل الضريبة %s، %s: %s.", share: " للشريك %s، %s: %s.",
	}
}
