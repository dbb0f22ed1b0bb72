package numbers

// countries lists the dialling rules of each country. The columns are the ISO 3166 code, the calling code, the trunk
// prefix (- for none), the international prefix, the digits of the longest mobile number, and time zones. A country with
// many time zones has several lines.
//
// Replicas price calls by this table, so a line never changes: a correction needs a new feature level.
// Sources: the metadata of libphonenumber 8.12.57 (adjusted for LT, MX and PW) and zone.tab of IANA tzdata 2025b.
const countries = `AD 376 - 00 9 Europe/Andorra
AE 971 0 00 9 Asia/Dubai
AF 93 0 00 9 Asia/Kabul
AG 1 1 011 10 America/Antigua
AI 1 1 011 10 America/Anguilla
AL 355 0 00 9 Europe/Tirane
AM 374 0 00 8 Asia/Yerevan
AO 244 - 00 9 Africa/Luanda
AR 54 0 00 11 America/Argentina/Buenos_Aires America/Argentina/Catamarca America/Argentina/ComodRivadavia
AR 54 0 00 11 America/Argentina/Cordoba America/Argentina/Jujuy America/Argentina/La_Rioja America/Argentina/Mendoza
AR 54 0 00 11 America/Argentina/Rio_Gallegos America/Argentina/Salta America/Argentina/San_Juan
AR 54 0 00 11 America/Argentina/San_Luis America/Argentina/Tucuman America/Argentina/Ushuaia America/Buenos_Aires
AR 54 0 00 11 America/Catamarca America/Cordoba America/Jujuy America/Mendoza America/Rosario
AS 1 1 011 10 Pacific/Pago_Pago Pacific/Samoa US/Samoa
AT 43 0 00 13 Europe/Vienna
AU 61 0 0011 9 Antarctica/Macquarie Australia/ACT Australia/Adelaide Australia/Brisbane Australia/Broken_Hill
AU 61 0 0011 9 Australia/Canberra Australia/Currie Australia/Darwin Australia/Eucla Australia/Hobart Australia/LHI
AU 61 0 0011 9 Australia/Lindeman Australia/Lord_Howe Australia/Melbourne Australia/NSW Australia/North
AU 61 0 0011 9 Australia/Perth Australia/Queensland Australia/South Australia/Sydney Australia/Tasmania
AU 61 0 0011 9 Australia/Victoria Australia/West Australia/Yancowinna
AW 297 - 00 7 America/Aruba
AX 358 0 00 10 Europe/Mariehamn
AZ 994 0 00 9 Asia/Baku
BA 387 0 00 9 Europe/Sarajevo
BB 1 1 011 10 America/Barbados
BD 880 0 00 10 Asia/Dacca Asia/Dhaka
BE 32 0 00 9 Europe/Brussels
BF 226 - 00 8 Africa/Ouagadougou
BG 359 0 00 9 Europe/Sofia
BH 973 - 00 8 Asia/Bahrain
BI 257 - 00 8 Africa/Bujumbura
BJ 229 - 00 8 Africa/Porto-Novo
BL 590 0 00 9 America/St_Barthelemy
BM 1 1 011 10 Atlantic/Bermuda
BN 673 - 00 7 Asia/Brunei
BO 591 0 00 8 America/La_Paz
BQ 599 - 00 7 America/Kralendijk
BR 55 0 00 11 America/Araguaina America/Bahia America/Belem America/Boa_Vista America/Campo_Grande America/Cuiaba
BR 55 0 00 11 America/Eirunepe America/Fortaleza America/Maceio America/Manaus America/Noronha America/Porto_Acre
BR 55 0 00 11 America/Porto_Velho America/Recife America/Rio_Branco America/Santarem America/Sao_Paulo Brazil/Acre
BR 55 0 00 11 Brazil/DeNoronha Brazil/East Brazil/West
BS 1 1 011 10 America/Nassau
BT 975 - 00 8 Asia/Thimbu Asia/Thimphu
BW 267 - 00 8 Africa/Gaborone
BY 375 8 810 9 Europe/Minsk
BZ 501 - 00 7 America/Belize
CA 1 1 011 10 America/Atikokan America/Blanc-Sablon America/Cambridge_Bay America/Creston America/Dawson
CA 1 1 011 10 America/Dawson_Creek America/Edmonton America/Fort_Nelson America/Glace_Bay America/Goose_Bay
CA 1 1 011 10 America/Halifax America/Inuvik America/Iqaluit America/Moncton America/Montreal America/Nipigon
CA 1 1 011 10 America/Pangnirtung America/Rainy_River America/Rankin_Inlet America/Regina America/Resolute
CA 1 1 011 10 America/St_Johns America/Swift_Current America/Thunder_Bay America/Toronto America/Vancouver
CA 1 1 011 10 America/Whitehorse America/Winnipeg America/Yellowknife Canada/Atlantic Canada/Central Canada/Eastern
CA 1 1 011 10 Canada/Mountain Canada/Newfoundland Canada/Pacific Canada/Saskatchewan Canada/Yukon
CC 61 0 0011 9 Indian/Cocos
CD 243 0 00 9 Africa/Kinshasa Africa/Lubumbashi
CF 236 - 00 8 Africa/Bangui
CG 242 - 00 9 Africa/Brazzaville
CH 41 0 00 9 Europe/Zurich
CI 225 - 00 10 Africa/Abidjan
CK 682 - 00 5 Pacific/Rarotonga
CL 56 - 00 9 America/Coyhaique America/Punta_Arenas America/Santiago Chile/Continental Chile/EasterIsland
CL 56 - 00 9 Pacific/Easter
CM 237 - 00 9 Africa/Douala
CN 86 0 00 11 Asia/Chongqing Asia/Chungking Asia/Harbin Asia/Kashgar Asia/Shanghai Asia/Urumqi
CO 57 0 00 10 America/Bogota
CR 506 - 00 8 America/Costa_Rica
CU 53 0 119 8 America/Havana
CV 238 - 0 7 Atlantic/Cape_Verde
CW 599 - 00 8 America/Curacao
CX 61 0 0011 9 Indian/Christmas
CY 357 - 00 8 Asia/Famagusta Asia/Nicosia Europe/Nicosia
CZ 420 - 00 9 Europe/Prague
DE 49 0 00 11 Europe/Berlin Europe/Busingen
DJ 253 - 00 8 Africa/Djibouti
DK 45 - 00 8 Europe/Copenhagen
DM 1 1 011 10 America/Dominica
DO 1 1 011 10 America/Santo_Domingo
DZ 213 0 00 9 Africa/Algiers
EC 593 0 00 9 America/Guayaquil Pacific/Galapagos
EE 372 - 00 8 Europe/Tallinn
EG 20 0 00 10 Africa/Cairo
EH 212 0 00 9 Africa/El_Aaiun
ER 291 0 00 7 Africa/Asmara
ES 34 - 00 9 Africa/Ceuta Atlantic/Canary Europe/Madrid
ET 251 0 00 9 Africa/Addis_Ababa
FI 358 0 00 10 Europe/Helsinki
FJ 679 - 00 7 Pacific/Fiji
FK 500 - 00 5 Atlantic/Stanley
FM 691 - 00 7 Pacific/Chuuk Pacific/Kosrae Pacific/Pohnpei
FO 298 - 00 6 Atlantic/Faeroe Atlantic/Faroe
FR 33 0 00 9 Europe/Paris
GA 241 - 00 8 Africa/Libreville
GB 44 0 00 10 Europe/Belfast Europe/London
GD 1 1 011 10 America/Grenada
GE 995 0 00 9 Asia/Tbilisi
GF 594 0 00 9 America/Cayenne
GG 44 0 00 10 Europe/Guernsey
GH 233 0 00 9 Africa/Accra
GI 350 - 00 8 Europe/Gibraltar
GL 299 - 00 6 America/Danmarkshavn America/Godthab America/Nuuk America/Scoresbysund America/Thule
GM 220 - 00 7 Africa/Banjul
GN 224 - 00 9 Africa/Conakry
GP 590 0 00 9 America/Guadeloupe
GQ 240 - 00 9 Africa/Malabo
GR 30 - 00 10 Europe/Athens
GT 502 - 00 8 America/Guatemala
GU 1 1 011 10 Pacific/Guam
GW 245 - 00 9 Africa/Bissau
GY 592 - 001 7 America/Guyana
HK 852 - 00 8 Asia/Hong_Kong
HN 504 - 00 8 America/Tegucigalpa
HR 385 0 00 9 Europe/Zagreb
HT 509 - 00 8 America/Port-au-Prince
HU 36 06 00 9 Europe/Budapest
ID 62 0 00 12 Asia/Jakarta Asia/Jayapura Asia/Makassar Asia/Pontianak Asia/Ujung_Pandang
IE 353 0 00 9 Europe/Dublin
IL 972 0 00 9 Asia/Jerusalem Asia/Tel_Aviv
IM 44 0 00 10 Europe/Isle_of_Man
IN 91 0 00 10 Asia/Calcutta Asia/Kolkata
IO 246 - 00 7 Indian/Chagos
IQ 964 0 00 10 Asia/Baghdad
IR 98 0 00 10 Asia/Tehran
IS 354 - 00 9 Atlantic/Reykjavik
IT 39 - 00 10 Europe/Rome
JE 44 0 00 10 Europe/Jersey
JM 1 1 011 10 America/Jamaica
JO 962 0 00 9 Asia/Amman
JP 81 0 010 10 Asia/Tokyo
KE 254 0 000 9 Africa/Nairobi
KG 996 0 00 9 Asia/Bishkek
KH 855 0 00 9 Asia/Phnom_Penh
KI 686 0 00 8 Pacific/Enderbury Pacific/Kanton Pacific/Kiritimati Pacific/Tarawa
KM 269 - 00 7 Indian/Comoro
KN 1 1 011 10 America/St_Kitts
KP 850 0 00 10 Asia/Pyongyang
KR 82 0 00 10 Asia/Seoul
KW 965 - 00 8 Asia/Kuwait
KY 1 1 011 10 America/Cayman
KZ 7 8 810 10 Asia/Almaty Asia/Aqtau Asia/Aqtobe Asia/Atyrau Asia/Oral Asia/Qostanay Asia/Qyzylorda
LA 856 0 00 10 Asia/Vientiane
LB 961 0 00 8 Asia/Beirut
LC 1 1 011 10 America/St_Lucia
LI 423 0 00 9 Europe/Vaduz
LK 94 0 00 9 Asia/Colombo
LR 231 0 00 9 Africa/Monrovia
LS 266 - 00 8 Africa/Maseru
LT 370 0 00 8 Europe/Vilnius
LU 352 - 00 9 Europe/Luxembourg
LV 371 - 00 8 Europe/Riga
LY 218 0 00 9 Africa/Tripoli
MA 212 0 00 9 Africa/Casablanca
MC 377 0 00 9 Europe/Monaco
MD 373 0 00 8 Europe/Chisinau Europe/Tiraspol
ME 382 0 00 8 Europe/Podgorica
MF 590 0 00 9 America/Marigot
MG 261 0 00 9 Indian/Antananarivo
MH 692 1 011 7 Pacific/Kwajalein Pacific/Majuro
MK 389 0 00 8 Europe/Skopje
ML 223 - 00 8 Africa/Bamako
MM 95 0 00 10 Asia/Rangoon Asia/Yangon
MN 976 0 001 8 Asia/Choibalsan Asia/Hovd Asia/Ulaanbaatar Asia/Ulan_Bator
MO 853 - 00 8 Asia/Macao Asia/Macau
MP 1 1 011 10 Pacific/Saipan
MQ 596 0 00 9 America/Martinique
MR 222 - 00 8 Africa/Nouakchott
MS 1 1 011 10 America/Montserrat
MT 356 - 00 8 Europe/Malta
MU 230 - 00 8 Indian/Mauritius
MV 960 - 00 7 Indian/Maldives
MW 265 0 00 9 Africa/Blantyre
MX 52 - 00 10 America/Bahia_Banderas America/Cancun America/Chihuahua America/Ciudad_Juarez America/Ensenada
MX 52 - 00 10 America/Hermosillo America/Matamoros America/Mazatlan America/Merida America/Mexico_City
MX 52 - 00 10 America/Monterrey America/Ojinaga America/Santa_Isabel America/Tijuana Mexico/BajaNorte Mexico/BajaSur
MX 52 - 00 10 Mexico/General
MY 60 0 00 10 Asia/Kuala_Lumpur Asia/Kuching
MZ 258 - 00 9 Africa/Maputo
NA 264 0 00 9 Africa/Windhoek
NC 687 - 00 6 Pacific/Noumea
NE 227 - 00 8 Africa/Niamey
NF 672 - 00 6 Pacific/Norfolk
NG 234 0 009 10 Africa/Lagos
NI 505 - 00 8 America/Managua
NL 31 0 00 11 Europe/Amsterdam
NO 47 - 00 8 Europe/Oslo
NP 977 0 00 10 Asia/Kathmandu Asia/Katmandu
NR 674 - 00 7 Pacific/Nauru
NU 683 - 00 7 Pacific/Niue
NZ 64 0 00 10 Pacific/Auckland Pacific/Chatham
OM 968 - 00 8 Asia/Muscat
PA 507 - 00 8 America/Panama
PE 51 0 00 9 America/Lima
PF 689 - 00 8 Pacific/Gambier Pacific/Marquesas Pacific/Tahiti
PG 675 - 00 8 Pacific/Bougainville Pacific/Port_Moresby
PH 63 0 00 10 Asia/Manila
PK 92 0 00 10 Asia/Karachi
PL 48 - 00 9 Europe/Warsaw
PM 508 0 00 6 America/Miquelon
PR 1 1 011 10 America/Puerto_Rico
PS 970 0 00 9 Asia/Gaza Asia/Hebron
PT 351 - 00 9 Atlantic/Azores Atlantic/Madeira Europe/Lisbon
PW 680 - 011 7 Pacific/Palau
PY 595 0 00 9 America/Asuncion
QA 974 - 00 8 Asia/Qatar
RE 262 0 00 9 Indian/Reunion
RO 40 0 00 9 Europe/Bucharest
RS 381 0 00 10 Europe/Belgrade
RU 7 8 810 10 Asia/Anadyr Asia/Barnaul Asia/Chita Asia/Irkutsk Asia/Kamchatka Asia/Khandyga Asia/Krasnoyarsk
RU 7 8 810 10 Asia/Magadan Asia/Novokuznetsk Asia/Novosibirsk Asia/Omsk Asia/Sakhalin Asia/Srednekolymsk Asia/Tomsk
RU 7 8 810 10 Asia/Ust-Nera Asia/Vladivostok Asia/Yakutsk Asia/Yekaterinburg Europe/Astrakhan Europe/Kaliningrad
RU 7 8 810 10 Europe/Kirov Europe/Moscow Europe/Samara Europe/Saratov Europe/Ulyanovsk Europe/Volgograd
RW 250 0 00 9 Africa/Kigali
SA 966 0 00 9 Asia/Riyadh
SB 677 - 00 7 Pacific/Guadalcanal
SC 248 - 00 7 Indian/Mahe
SD 249 0 00 9 Africa/Khartoum
SE 46 0 00 9 Europe/Stockholm
SG 65 - 00 8 Asia/Singapore
SH 290 - 00 5 Atlantic/St_Helena
SI 386 0 00 8 Europe/Ljubljana
SJ 47 - 00 8 Arctic/Longyearbyen
SK 421 0 00 9 Europe/Bratislava
SL 232 0 00 8 Africa/Freetown
SM 378 - 00 8 Europe/San_Marino
SN 221 - 00 9 Africa/Dakar
SO 252 0 00 9 Africa/Mogadishu
SR 597 - 00 7 America/Paramaribo
SS 211 0 00 9 Africa/Juba
ST 239 - 00 7 Africa/Sao_Tome
SV 503 - 00 8 America/El_Salvador
SX 1 1 011 10 America/Lower_Princes
SY 963 0 00 9 Asia/Damascus
SZ 268 - 00 8 Africa/Mbabane
TC 1 1 011 10 America/Grand_Turk
TD 235 - 00 8 Africa/Ndjamena
TG 228 - 00 8 Africa/Lome
TH 66 0 00 9 Asia/Bangkok
TJ 992 - 810 9 Asia/Dushanbe
TK 690 - 00 7 Pacific/Fakaofo
TL 670 - 00 8 Asia/Dili
TM 993 8 810 8 Asia/Ashgabat Asia/Ashkhabad
TN 216 - 00 8 Africa/Tunis
TO 676 - 00 7 Pacific/Tongatapu
TR 90 0 00 10 Asia/Istanbul Europe/Istanbul
TT 1 1 011 10 America/Port_of_Spain
TV 688 - 00 7 Pacific/Funafuti
TW 886 0 00 9 Asia/Taipei
TZ 255 0 00 9 Africa/Dar_es_Salaam
UA 380 0 00 9 Europe/Kiev Europe/Kyiv Europe/Simferopol Europe/Uzhgorod Europe/Zaporozhye
UG 256 0 00 9 Africa/Kampala
US 1 1 011 10 America/Adak America/Anchorage America/Atka America/Boise America/Chicago America/Denver America/Detroit
US 1 1 011 10 America/Fort_Wayne America/Indiana/Indianapolis America/Indiana/Knox America/Indiana/Marengo
US 1 1 011 10 America/Indiana/Petersburg America/Indiana/Tell_City America/Indiana/Vevay America/Indiana/Vincennes
US 1 1 011 10 America/Indiana/Winamac America/Indianapolis America/Juneau America/Kentucky/Louisville
US 1 1 011 10 America/Kentucky/Monticello America/Knox_IN America/Los_Angeles America/Louisville America/Menominee
US 1 1 011 10 America/Metlakatla America/New_York America/Nome America/North_Dakota/Beulah America/North_Dakota/Center
US 1 1 011 10 America/North_Dakota/New_Salem America/Phoenix America/Shiprock America/Sitka America/Yakutat
US 1 1 011 10 Pacific/Honolulu Pacific/Johnston US/Alaska US/Aleutian US/Arizona US/Central US/East-Indiana US/Eastern
US 1 1 011 10 US/Hawaii US/Indiana-Starke US/Michigan US/Mountain US/Pacific
UY 598 0 00 8 America/Montevideo
UZ 998 8 810 9 Asia/Samarkand Asia/Tashkent
VA 39 - 00 10 Europe/Vatican
VC 1 1 011 10 America/St_Vincent
VE 58 0 00 10 America/Caracas
VG 1 1 011 10 America/Tortola
VI 1 1 011 10 America/St_Thomas
VN 84 0 00 9 Asia/Ho_Chi_Minh Asia/Saigon
VU 678 - 00 7 Pacific/Efate
WF 681 - 00 6 Pacific/Wallis
WS 685 - 0 10 Pacific/Apia
YE 967 0 00 9 Asia/Aden
YT 262 0 00 9 Indian/Mayotte
ZA 27 0 00 9 Africa/Johannesburg
ZM 260 0 00 9 Africa/Lusaka
ZW 263 0 00 9 Africa/Harare
`
