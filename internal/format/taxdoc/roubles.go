package taxdoc

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"meridian/internal/pure/money"
)

// Roubles writes an amount in Russian words, without its sign: "Сто двадцать один рубль 05 копеек".
func Roubles(a money.Amount) string {
	kopecks := int64(max(a, -a) / (money.Micro / 100))
	roubles := kopecks / 100
	words := append(hundreds(roubles%1000, false), plural(roubles, "рубль рубля рублей"))
	if roubles == 0 {
		words = slices.Insert(words, 0, "ноль")
	}
	for i, names := range []string{"тысяча тысячи тысяч", "миллион миллиона миллионов", "миллиард миллиарда миллиардов", "триллион триллиона триллионов"} {
		if roubles /= 1000; roubles%1000 != 0 {
			words = slices.Concat(hundreds(roubles%1000, i == 0), []string{plural(roubles, names)}, words)
		}
	}
	text := []rune(fmt.Sprintf("%s %02d %s", strings.Join(words, " "), kopecks%100, plural(kopecks, "копейка копейки копеек")))
	text[0] = unicode.ToUpper(text[0])
	return string(text)
}

// hundreds names a number below 1000. Zero has no words.
func hundreds(n int64, feminine bool) (words []string) {
	if n >= 100 {
		words = append(words, strings.Fields("сто двести триста четыреста пятьсот шестьсот семьсот восемьсот девятьсот")[n/100-1])
	}
	if n %= 100; n >= 20 {
		words = append(words, strings.Fields("двадцать тридцать сорок пятьдесят шестьдесят семьдесят восемьдесят девяносто")[n/10-2])
		n %= 10
	}
	switch {
	case n == 0:
		return words
	case n <= 2 && feminine:
		return append(words, []string{"одна", "две"}[n-1])
	}
	return append(words, strings.Fields("один два три четыре пять шесть семь восемь девять десять одиннадцать двенадцать тринадцать " +
		"четырнадцать пятнадцать шестнадцать семнадцать восемнадцать девятнадцать")[n-1])
}

// plural chooses among a noun's forms for one, two and five.
func plural(n int64, forms string) string {
	form := 2
	if last := n % 10; n%100/10 != 1 && last >= 1 && last <= 4 {
		form = int(min(last, 2)) - 1
	}
	return strings.Fields(forms)[form]
}
