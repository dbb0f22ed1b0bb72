package normal

import (
	"slices"
	"strings"
	"testing"
)

// found reports whether the index leads from a typed word to a stored one, and the comparison accepts it.
func found(typed, stored string) (distance int, ok bool) {
	typed, stored = Words(typed)[0], Words(stored)[0]
	distance, ok = Distance(typed, stored)
	shared := slices.ContainsFunc(SoundKeys(typed), func(key string) bool { return slices.Contains(SoundKeys(stored), key) })
	return distance, ok && (distance == 0 || shared || slices.Contains(Corrections(typed), stored))
}

func TestSpellingsOfOneNameSoundAlike(t *testing.T) {
	for group := range strings.SplitSeq(`Ivanov Иванов Ivanoff Iwanow إيفانوف, Mohammed Muhammad Mohamed Mouhamad Мухаммед محمد,
		Yuliya Julia Iuliia Юлия يوليا, Sergey Sergei Сергей, Dmitry Dmitrii Дмитрий, Alexander Aleksandr Александр الكسندر,
		Alexey Aleksei Алексей, Evgeny Yevgeniy Евгений, Elena Yelena Елена, Natalya Natalia Наталья, Fyodor Fedor Фёдор, Pyotr Пётр,
		Mikhail Michail Михаил, Shcherbakov Scherbakov Щербаков, Kuznetsov Кузнецов, Zhukov Жуков, Tchaikovsky Чайковский,
		Vasilyev Vasiliev Васильев, Sergeev Sergeyev Сергеев, Xenia Ksenia Ксения, Olga Ольга, Li Ли, John Джон جون, Smith Смит سميث,
		Christina Кристина, Victor Виктор, George Джордж جورج, Ahmed Ahmad Ахмед أحمد, Mahmoud Mahmud Махмуд محمود, Ali Али علي,
		Omar Umar Омар عمر, Fatima Fatimah Фатима فاطمة, Khaled Khalid Халид خالد, Hussein Husain Хусейн حسين, Hassan Хасан حسن الحسن,
		Youssef يوسف, Yusuf Юсуф يوسف, Aisha Аиша عائشة, Ibrahim Ибрахим إبراهيم, Mustafa Mostafa مصطفى, Layla Leila ليلى, Walid Waleed وليد,
		Jamal Джамал جمال, Gamal جمال, Said Saeed سعيد, Noor Nour نور, Othman Osman عثمان, Tariq Tarek طارق, Sara Sarah سارة,
		Mamdouh ممدوح, Alharbi الحربي, Qahtani القحطاني, Maryam Mariam مريم, Haddad حداد, Mansour منصور`, ",") {
		names := strings.Fields(group)
		for _, a := range names {
			for _, b := range names {
				if d, ok := found(a, b); !ok || d >= Typo && scriptOf(Words(a)[0]) != scriptOf(Words(b)[0]) {
					t.Errorf("%s does not find %s: %v, %v", a, b, readings(Words(a)[0]), readings(Words(b)[0]))
				}
			}
		}
	}
}

func TestOtherNamesStayApart(t *testing.T) {
	for pair := range strings.SplitSeq(`Mahmoud محمد, Mohammed محمود, Mohammed Mahmoud, Ahmed محمد, Hassan حسين, Hussein حسن, Hassan Хусейн,
		Marina Мирон, Maria Омар, Ivanov Иванченко, Petrov Petrenko, Julia Алла, Anna Инга, Boris Парис, user10 user11, Li Le, Smirnov Smornav`, ",") {
		names := strings.Fields(pair)
		if d, ok := found(names[0], names[1]); ok {
			t.Errorf("%s finds %s at the distance %d", names[0], names[1], d)
		}
	}
}

func TestOneTypingErrorInAName(t *testing.T) {
	for typed, want := range map[string]bool{
		"Petrpova Anna": true, "Perova Anna": true, "Pwtrova ann": true, "Pertova Anna": true, "Eptrova": true, "Petrova Annq": true,
		"Petrovа": true, "Петрова Anma": true, "Pertova Annq": false, "Pretvoa": false, "Anna Anna": false,
	} {
		if _, ok := NameDistance(Words(typed), Words("Anna Petrova")); ok != want {
			t.Errorf("%s: %v", typed, ok)
		}
	}
}

func TestArabicNamesAreDividedInSeveralWays(t *testing.T) {
	for _, c := range [][2]string{
		{"Abdullah", "عبدالله"}, {"عبد الله", "Abdallah"}, {"Абдулла", "عبد الله"}, {"عبدالرحمن", "Abdulrahman"}, {"عبدالرحمن", "Abdurrahman"},
		{"عبدالرحمن", "Abdel Rahman"}, {"Abdul Aziz", "عبدالعزيز"}, {"Abdulaziz", "Abdul Aziz"}, {"Omar Al-Harbi", "عمر الحربي"},
	} {
		if !slices.ContainsFunc(Divisions(Words(c[0])), func(words []string) bool {
			d, ok := NameDistance(words, Words(c[1]))
			return ok && d < Typo
		}) {
			t.Errorf("%s does not find %s: %q", c[0], c[1], Divisions(Words(c[0])))
		}
	}
}

func TestAddresses(t *testing.T) {
	const no, swapped, yes = 0, 1, 2
	for stored, cases := range map[[2]string]map[string]int{
		{"ул. Ленина, д. 5, кв. 12", "Тверь 170000"}: {
			"Ленина 5": yes, "ленина 5-12": yes, "кв 12 дом 5 улица Ленина": yes, "г. Тверь, Ленина д5 кв12": yes,
			"170000 Ленина 5": yes, "12 5 Ленина": swapped,
			"Ленина": yes, "Ленина 12": no, "Ленина д. 12 кв. 5": no, "Ленина 5 13": no, "Ленина 5 5": no, "Москва Ленина 5": no, "5 12": no, "улица": no,
		},
		{"Flat 2, 14B Mill Lane", "York YO1 7HH"}:    {"14 mill ln": yes, "Mill Lane 14b apt 2": yes, "14 Mill Lane, York YO1 7HH": yes, "14a Mill Lane": no},
		{"Hauptstraße 7", ""}:                        {"Hauptstr. 7": yes, "haupt strasse 07": yes, "Hauptstr. 77": no},
		{"Набережная ул., 3 корп. 2", ""}:            {"улица Набережная 3к2": yes},
		{"شارع الملك فهد، مبنى ١٢، شقة ٣", "الرياض"}: {"الملك فهد 12": yes, "ش الملك فهد شقة 3 عمارة 12 الرياض": yes, "الملك فهد 3": no},
	} {
		for typed, want := range cases {
			got := no
			if ok, inOrder := ReadAddress(typed).Fits(ReadAddress(stored[0]), ReadAddress(stored[1])); inOrder {
				got = yes
			} else if ok {
				got = swapped
			}
			if got != want {
				t.Errorf("%q for %q gives %d, want %d", typed, stored, got, want)
			}
		}
	}
}

func FuzzAlike(f *testing.F) {
	for _, seed := range [][2]string{{"Yuliya", "Юлия"}, {"عبدالله", "Abdullah al"}, {"ьь", "abdul"}, {"jjjjjjjjjjjj", "^$*"}, {"\xff", "ǅ ﬁ"}} {
		f.Add(seed[0], seed[1])
	}
	f.Fuzz(func(t *testing.T, typed, name string) {
		for _, words := range Divisions(Words(typed)) {
			if _, ok := NameDistance(words, Words(name)); !ok && Matches(Words(name), words) {
				t.Fatalf("%q begins %q, and is not alike", words, name)
			}
		}
		for _, word := range Words(typed) {
			if keys := SoundKeys(word); len(keys) > maxKeys || strings.Trim(strings.Join(keys, ""), "abdfhklmnrstSJ") != "" {
				t.Fatalf("%q has the keys %q", word, keys)
			}
			for _, other := range Corrections(word) {
				if !oneEdit([]rune(word), []rune(other)) {
					t.Fatalf("%q is corrected to %q", word, other)
				}
			}
		}
	})
}

func FuzzAddress(f *testing.F) {
	for _, seed := range []string{"ул. Ленина, д. 5, кв. 12", "Flat 000, 1st Avenue", "شقة ٣", "str kv kv 1 kv 2", "\xff\x00"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		a := ReadAddress(text)
		if ok, inOrder := a.Fits(a, Address{}); ok != (len(a.Words) > 0) || inOrder != ok {
			t.Fatalf("%q is not found by itself: %+v", text, a)
		}
		if len(a.StreetWords()) > maxStreetWords || len(a.StreetNumbers()) > maxStreetNumbers || slices.Contains(a.StreetNumbers(), "") {
			t.Fatalf("%q is indexed by %q and %q", text, a.StreetWords(), a.StreetNumbers())
		}
	})
}
