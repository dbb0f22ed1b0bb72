//meridian:norace

package passhash

import (
	"strings"
	"testing"
)

// The NT hash is that of RFC 2759 section 9.2. The others were made by libxcrypt and Python's hashlib.
var vectors = []struct{ kind, password, text string }{
	{Crypt, "x", "SARG/EdQ6C41g"},
	{Crypt, "x", ".z9zcgAwxFhO6"},
	{Crypt, "x", "$1$saltsalt$4px9i58NU2Z2/vZOUlGjq."},
	{Crypt, "x", "$5$s$dW5XYXYClLA6gQlrluhRP/DxJYAevXA9e.Rufup9G5."},
	{Crypt, "x", "$6$rounds=1001$sixteen.chars.16$1.QacQATRpnp/1n82C9KjBbhQM0frRLQ0zAyoTN7CHtKqu7wcofM8pnIq4d9FnC05WiCfs8uQePWVT1SBngG6/"},
	{Crypt, "x", "$2y$04$abcdefghijklmnopqrstuuPp7HPfoAs8I2dCQCQ/fW7zEJv8I8C8e"},
	{Crypt, "пароль 7", "SAOetwlouPG82"},
	{Crypt, "пароль 7", ".zxWYcG1uO2uU"},
	{Crypt, "пароль 7", "$1$saltsalt$I197Yv.IjPd/u84NaKj9M."},
	{Crypt, "пароль 7", "$5$s$YEIY4QBL/o0VENYZG54fdwU5dV2jQJ7BwiRLCVPvcv0"},
	{Crypt, "пароль 7", "$6$rounds=1001$sixteen.chars.16$yTAbFpCqFrkN89.Bq0Iplvqc2aGgCJ8YDnuyRLu5xvwNufPrBlY.EGZCLWIcR58qM4FMD0s.KLY7qUocwDBBK."},
	{Crypt, "пароль 7", "$2y$04$abcdefghijklmnopqrstuuvef34xnEYJl6vJ6Q3WFEmIhaclflgOy"},
	{Crypt, "a password that is longer than the sixty-four bytes of the longest dige", "SAv9x4t6g1pQI"},
	{Crypt, "a password that is longer than the sixty-four bytes of the longest dige", ".zCzdCTbQP/Ig"},
	{Crypt, "a password that is longer than the sixty-four bytes of the longest dige", "$1$saltsalt$oT5kATa7DEoDEFrmAcDtn1"},
	{Crypt, "a password that is longer than the sixty-four bytes of the longest dige", "$5$s$1mUMjXTlv3NPtSPkMVBinPWwPJ3/730L4JeU6T4WGVD"},
	{Crypt, "a password that is longer than the sixty-four bytes of the longest dige",
		"$6$rounds=1001$sixteen.chars.16$8GhT1xAzxHyONlHmryUou7uGXhF5orrFzTo2s4BskmXELljKhMC1cWKpYQk1PVqNy5xZY4qmAVWYelBEIyPP4/"},
	{Crypt, "a password that is longer than the sixty-four bytes of the longest dige", "$2y$04$abcdefghijklmnopqrstuuGHiNcBGhWeloBo1c8F1lpQAF8sA4cwC"},
	{NT, "clientPass", "0x44EBBA8D5312B8D611474411F56989AE"},
	{MD5, "secret", "5EBE2294ECD0E0F08EAB7690D2A6EE69"},
	{SHA1, "secret", "5en6G6MezRroT3XKqkdPOmY/BfQ="},
	{SHA2, "secret", "95c7fbca92ac5083afda62a564a3d014fc3b72c9140e3cb99ea6bf12"},
	{SHA2, "secret", "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b"},
	{SHA2, "secret", "58a775ba4112be3005ae4407ce757d88fda71d40497bb8026ecac54d4e3ffc7232ce8de3ab5acb30ae39760fee7c53ed"},
	{SHA2, "secret", "bd2b1aaf7ef4f09be9f52ce2d8d599674d81aa9d6a4421696dc4d93dd0619d682ce56b4d64a9ef097761ced99e0f67265b5f76085e5b0ee7ca4696b2ad6fe2b2"},
}

func TestHashesMatchOnlyTheirPassword(t *testing.T) {
	for _, v := range vectors {
		parsed, err := Parse(v.kind, v.text)
		h, hashed := Stored(parsed.Bytes())
		if err != nil || !hashed || !h.Matches([]byte(v.password)) || (h.NT() != nil) != (v.kind == NT) {
			t.Errorf("%+v does not match: %v", v, err)
		}
		for _, wrong := range []string{"", "!" + v.password, v.text, string(h.Bytes())} {
			if h.Matches([]byte(wrong)) {
				t.Errorf("%+v matches %q", v, wrong)
			}
		}
		if _, err := Parse(v.kind, v.text[:len(v.text)-2]); err == nil {
			t.Errorf("%+v is accepted without its end", v)
		}
	}
}

// The values were made by Python's hashlib, with the salt NaCl.
func TestSaltedHashes(t *testing.T) {
	for kind, text := range map[string]string{
		"smd5":    "t6xns2DCS6727SipGd221U5hQ2w=",
		"ssha":    "dj2lH1ocucmj5OQsjP6mQrVx6FhOYUNs",
		"ssha224": "1cVDdItDQABhD48B3jMrcnRaHTuEoK4t4jcnv05hQ2w=",
		"ssha256": "MiBKWPJ1JQtCfn9IyOCVrjIVaDjvjq7QEJ2338bLy6lOYUNs",
		"ssha384": "AetlAtFlwIgnP7vqSwbkkPspVtdQnw+TKHMdzJdA/IdeF3+djIThhgHYRtdNaxVOTmFDbA==",
		"ssha512": "iRjXxi6rhPYpuxX1j9XfoMia+YOZ6MBLltGn46bREX+b3os6Fh/Dl8WNN5YGrc4n7fSBhWch1IoYiLBEukHNAE5hQ2w=",
	} {
		parsed, err := Parse(kind, text)
		if h, _ := Stored(parsed.Bytes()); err != nil || !h.Matches([]byte("secret")) || h.Matches([]byte("secretNaCl")) {
			t.Errorf("%s: %v", kind, err)
		}
	}
}

func TestUnusableHashesAreRefused(t *testing.T) {
	for _, c := range [][3]string{
		{"pbkdf2", "00", "password type"}, {"ssha", "00", "with its salt"}, {SHA2, "", "not an unsalted"}, {Crypt, "*", "not a crypt"},
		{Crypt, "$y$j9T$salt$" + strings.Repeat("a", 43), "not a crypt"},
		{Crypt, "$2y$13$" + strings.Repeat("a", 53), "too slow"},
		{Crypt, "$5$rounds=1000001$s$" + strings.Repeat("a", 43), "too slow"},
	} {
		if _, err := Parse(c[0], c[1]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, v := range vectors {
		f.Add(v.kind, v.text)
	}
	f.Fuzz(func(t *testing.T, kind, text string) {
		h, _ := Parse(kind, text)
		if again, _ := Stored(h.Bytes()); again != h || h.Matches([]byte("nobody's")) != h.MatchesAll() {
			t.Errorf("%q is read back as %q, or matches", h, again)
		}
	})
}
