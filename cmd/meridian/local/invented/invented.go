// Package invented makes up people for the demo and for sandboxes. The same number always gives the same person.
//
// Phone numbers come from the range that the UK reserves for fiction, and e-mail addresses from
// the domains that RFC 2606 reserves.
package invented

import (
	"fmt"
	"strings"
)

// Person is someone who does not exist.
type Person struct {
	Name     string
	Latin    string // the first letter of the given name and the family name, in lower-case Latin letters
	Language string
	Phone    string
	Email    string
	Address  string
}

// tradition holds names as "spelling:transliteration".
type tradition struct {
	language     string
	given        []string // women's at even positions
	family       []string
	femaleEnding string
	address      string
	streets      []string
}

func traditions() []tradition {
	return []tradition{
		{
			language: "en", address: "%[1]d %[2]s, Northgate", streets: []string{"Mill Lane", "Station Road", "Orchard Close", "Harbour Street", "Beacon Hill"},
			given: strings.Fields(`Olivia:o James:j Amelia:a Henry:h Grace:g Samuel:s Freya:f Daniel:d Chloe:c Thomas:t Isla:i Lewis:l Maya:m Owen:o`),
			family: strings.Fields(`Ashford:ashford Bramley:bramley Calloway:calloway Denholm:denholm Ellery:ellery Fairley:fairley Garrick:garrick
				Holloway:holloway Ingram:ingram Kendal:kendal Lockwood:lockwood Marlow:marlow O'Dwyer:odwyer Penrose:penrose Radley:radley Stanway:stanway
				Thorne:thorne Whitlock:whitlock Yardley:yardley`),
		},
		{
			language: "ru", femaleEnding: "а:a", address: "Североград, ул. %[2]s, д. %[1]d",
			streets: []string{"Садовая", "Лесная", "Заречная", "Школьная", "Полевая"},
			given:   strings.Fields(`Анна:a Пётр:p Мария:m Игорь:i Ольга:o Артём:a Дарья:d Сергей:s Алёна:a Никита:n Вера:v Фёдор:f Полина:p Роман:r`),
			family: strings.Fields(`Белов:belov Воронин:voronin Громов:gromov Дёмин:demin Ершов:ershov Жуков:zhukov Зимин:zimin Королёв:korolev
				Лапин:lapin Мельников:melnikov Носов:nosov Озеров:ozerov Панин:panin Рябов:ryabov Соловьёв:solovev Тихонов:tikhonov Уваров:uvarov
				Фомин:fomin Чернов:chernov`),
		},
		{
			language: "ar", address: "%[1]d شارع %[2]s، حي الواحة", streets: []string{"النخيل", "الزهور", "الميناء", "الجامعة", "السلام"},
			given: strings.Fields(`ليلى:l أحمد:a فاطمة:f يوسف:y نور:n خالد:k سلمى:s إبراهيم:i هدى:h طارق:t مريم:m كريم:k ريم:r سامي:s`),
			family: strings.Fields(`الحداد:haddad النجار:najjar الخطيب:khatib منصور:mansour الصباغ:sabbagh عثمان:othman البستاني:bustani درويش:darwish
				الزيات:zayyat شاهين:shahin العطار:attar رمضان:ramadan القاسم:qasim سليمان:sulaiman الرفاعي:rifai حمدان:hamdan الطحان:tahhan ناصر:nasser
				الكيلاني:kilani`),
		},
	}
}

// Nth returns the n-th person, n ≥ 0. English, Russian and Arabic names take turns, and the first
// 798 names differ.
func Nth(n int) Person {
	all := traditions()
	t, k := all[n%len(all)], n/len(all)
	given, initial, _ := strings.Cut(t.given[k%len(t.given)], ":")
	family, latin, _ := strings.Cut(t.family[k%len(t.family)], ":")
	if k%2 == 0 {
		ending, latinEnding, _ := strings.Cut(t.femaleEnding, ":")
		family, latin = family+ending, latin+latinEnding
	}
	return Person{
		Name: given + " " + family, Latin: initial + latin, Language: t.language,
		Phone: fmt.Sprintf("+447700900%03d", (n*37+123)%1000), Email: fmt.Sprintf("%s.%s@example.com", initial, latin),
		Address: fmt.Sprintf(t.address, 1+n*7%90, t.streets[k%len(t.streets)]),
	}
}
