package tui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	tea "charm.land/bubbletea/v2"

	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

// This file generates keys of the kinds that users bring, and reads them back from the characters of
// the cards.

// keyFamily describes keys with two variable parts. Every combination of the parts is a key, so
// neither part alone identifies one.
type keyFamily struct {
	name          string
	format        string
	first, second func(*rand.Rand) string
	isSQL         bool // the parts are the primary key of the table "stock"
}

func wordFrom(words ...string) func(*rand.Rand) string {
	return func(r *rand.Rand) string { return words[r.IntN(len(words))] }
}

func numberIn(format string, lo, hi int) func(*rand.Rand) string {
	return func(r *rand.Rand) string { return fmt.Sprintf(format, lo+r.IntN(hi-lo)) }
}

func randomUUID(r *rand.Rand) string {
	hex := fmt.Sprintf("%016x%016x", r.Uint64(), r.Uint64())
	return strings.Join([]string{hex[:8], hex[8:12], hex[12:16], hex[16:20], hex[20:]}, "-")
}

var (
	cities = wordFrom("berlin", "tokyo", "lima", "amsterdam", "johannesburg")
	people = wordFrom("alice", "alicia", "bob", "carol", "christopher", "christine", "zoe")
)

var keyFamilies = []keyFamily{
	{"composite", "stock/%s/%s", cities, numberIn("SKU-%d", 10000, 10040), true},
	{"sql-uuid", "stock/%s/%s", cities, randomUUID, true},
	{"numbers", "order:%s:line:%s", numberIn("%d", 1, 130), numberIn("%d", 1, 25), false},
	{"short", "%s:%s", people, wordFrom("balance", "limit", "email", "emails", "name"), false},
	{"words", "tenant:acme-corporation:%s:profile:%s:settings", cities, people, false},
	{"swapped", "transfers/from/%s/to/%s/amount", people, people, false},
	{"uuid", "session:%s:%s", randomUUID, wordFrom("token", "cart", "expiry", "user"), false},
	{"url", "https://example.com/%s/users/%s/settings/email", wordFrom("v1", "v2", "v10"), numberIn("%05d", 1, 200), false},
	{"chinese", "用户:%s:资料:%s:通知设置", wordFrom("北京", "上海", "乌鲁木齐"), numberIn("%d", 1, 200), false},
	// The words of these two families differ only in their vowel signs and tone marks.
	{"hindi", "%s:%s", wordFrom("दिन", "दान", "दीन"), wordFrom("किला", "कला", "काला", "केला", "कील"), false},
	{"thai", "ลูกค้า/กรุงเทพมหานคร/%s/บัญชีเงินฝาก/%s/ยอดคงเหลือ", wordFrom("น้ำ", "นำ", "นา"), wordFrom("คำ", "ค่ำ", "ค้ำ", "ค่า"), false},
}

// keyRun is a generated run: its keys, and the lines after each of which the cards are read.
type keyRun struct {
	family keyFamily
	keys   []string    // sorted
	parts  [][2]string // of each key
	random *rand.Rand

	// shown has the keys that the latest scene names. A scene has only some keys of a full node.
	shown []string
}

func newKeyRun(family keyFamily, seed uint64) *keyRun {
	run := &keyRun{family: family, random: rand.New(rand.NewPCG(seed, 0))}
	draw := func(n int, part func(*rand.Rand) string) (words []string) {
		for range 50 {
			if word := part(run.random); len(words) < n && !slices.Contains(words, word) {
				words = append(words, word)
			}
		}
		return words
	}
	seconds := draw(4+8*run.random.IntN(3), family.second)
	for _, first := range draw(3, family.first) {
		for _, second := range seconds {
			run.parts = append(run.parts, [2]string{first, second})
		}
	}
	keyOf := func(parts [2]string) string { return fmt.Sprintf(family.format, parts[0], parts[1]) }
	slices.SortFunc(run.parts, func(a, b [2]string) int { return strings.Compare(keyOf(a), keyOf(b)) })
	for _, parts := range run.parts {
		run.keys = append(run.keys, keyOf(parts))
	}
	return run
}

// value returns a short or a long value, in a letter that no key has.
func (run *keyRun) value() string {
	lengths := []int{1, 1, 4, 12, 30, 90}
	return strings.Repeat("Z", lengths[run.random.IntN(len(lengths))])
}

// write returns statements that insert or update the keys with the given indexes.
func (run *keyRun) write(isNew bool, indexes []int) string {
	var items []string
	for _, i := range indexes {
		first, second := run.parts[i][0], run.parts[i][1]
		switch {
		case !run.family.isSQL:
			items = append(items, run.keys[i]+" "+run.value())
		case isNew:
			items = append(items, fmt.Sprintf("('%s', '%s', '%s')", first, second, run.value()))
		default:
			const update = "UPDATE stock SET v = '%s' WHERE a = '%s' AND b = '%s';"
			items = append(items, fmt.Sprintf(update, run.value(), first, second))
		}
	}
	switch {
	case !run.family.isSQL:
		return "MSET " + strings.Join(items, " ") + ";"
	case isNew:
		return "INSERT INTO stock VALUES " + strings.Join(items, ", ") + ";"
	}
	return strings.Join(items, " ")
}

// setup returns the lines that create the cluster. The nodes from n2 on get several ranges each.
func (run *keyRun) setup(numNodes, numReplicas int) []string {
	modes := []string{"SET mode locking", "SET isolation snapshot", "SET protocol percolator"}
	lines := []string{
		fmt.Sprintf("CLUSTER NODES %d REPLICAS %d", numNodes, numReplicas), modes[run.random.IntN(len(modes))],
	}
	if run.family.isSQL {
		lines = append(lines, "CREATE TABLE stock (a TEXT, b TEXT, v TEXT, PRIMARY KEY (a, b));")
	}
	const numRanges = 4
	for i := range numRanges {
		at, node := i*len(run.keys)/numRanges, fmt.Sprint("n", 2+i%2)
		if run.family.isSQL {
			lines = append(lines, fmt.Sprintf("ALTER TABLE stock SPLIT AT VALUES ('%s', '%s');", run.parts[at][0], run.parts[at][1]))
		} else {
			lines = append(lines, "SPLIT "+run.keys[at]+" ON "+node)
		}
	}
	return lines
}

// steps returns lines that store all keys, update some, and leave a transaction in doubt.
func (run *keyRun) steps() []string {
	all := run.random.Perm(len(run.keys))
	return []string{
		run.write(true, all),
		"BEGIN; " + run.write(false, all[:3]) + " COMMIT;",
		"BEGIN; " + run.write(false, all[2:9]),
		"KILL n1 AT decision.logged; COMMIT;",
		"b: BEGIN ON n2; " + run.write(false, all[4:5]) + " COMMIT;",
	}
}

// cardText is the rows of each part of a card, without its borders and marks.
type cardText struct {
	title string
	width int
	parts map[string][]string
}

var cardSides = regexp.MustCompile(`[│║┊╎]`)

// readCardTexts divides the rows at the borders, so it makes no assumption on the width of a letter.
func readCardTexts(screen string) (cards []cardText) {
	lines := strings.Split(screen, "\n")
	top := slices.IndexFunc(lines, cardTitle.MatchString)
	for _, title := range cardTitle.FindAllString(lines[top], -1) {
		cards = append(cards, cardText{title, phrase.Width(title), map[string][]string{}})
	}
	part := ""
	for _, line := range lines[top+1:] {
		cells := cardSides.Split(line, -1)
		if len(cells) != 2*len(cards)+1 {
			break
		}
		if next := partOfLabel[strings.TrimSpace(cells[0])]; next != "" {
			part = next
		}
		for i, card := range cards {
			if row := strings.Trim(cells[2*i+1], "▸◆ "); row != "" {
				card.parts[part] = append(card.parts[part], row)
			}
		}
	}
	return cards
}

// keysLike returns the keys for which a label could stand. An ellipsis stands for any text, but
// divides a number only if no key fits otherwise.
func keysLike(label string, keys []string) []string {
	if whole := strings.TrimSuffix(label, "…"); slices.Contains(keys, whole) {
		return []string{whole}
	}
	for _, gap := range []string{`(?:\b.*\b|\D.*\D|\b.*\D|\D.*\b|\D)`, `.*`} {
		pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(label), "…", gap) + "$")
		like := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !pattern.MatchString(key) })
		if len(like) > 0 {
			return like
		}
	}
	return nil
}

// afterKey matches what follows a key within its word: a value, or punctuation.
var afterKey = regexp.MustCompile(`[=,;Z].*`)

// notKey matches the words that resemble a cut key: an ellipsis, the changed column of an SQL row,
// the first bound of its table, and the start of "and 3 more".
var notKey = regexp.MustCompile(`^(…*|…v|stock/…|a…)$`)

var recordNumber = regexp.MustCompile(`^\d+ [●·○✗]`)

// wordsOf returns the words of some rows without their values. It joins the pieces of a wrapped key.
func (run *keyRun) wordsOf(rows []string) (words []string) {
	mayContinue := false
	for _, row := range rows {
		fields := strings.Fields(recordNumber.ReplaceAllString(row, "●"))
		for i, field := range fields {
			word := afterKey.ReplaceAllString(field, "")
			if run.family.isSQL {
				word, _, _ = strings.Cut(word, ":")
			}
			last := len(words) - 1
			if mayContinue && i == 0 && word != "" && keysLike(words[last]+word+"…", run.keys) != nil {
				words[last] += word
			} else {
				words = append(words, word)
			}
			mayContinue = word == field && word != "…"
		}
	}
	return words
}

// isTooNarrow reports whether a part shows only one row, which cannot hold the variable parts of a key
// beside "uncommitted" or the holder of a lock.
func (run *keyRun) isTooNarrow(card cardText, part, key string) bool {
	parts := run.parts[slices.Index(run.keys, key)]
	const frameWidth, firstGroupOfUUID = 3, 8
	width := frameWidth + phrase.Width("……… uncommitted…")
	for _, word := range parts {
		if strings.Count(word, "-") > 1 {
			word = word[:firstGroupOfUUID]
		}
		width += phrase.Width(word)
	}
	row := card.parts[part][0]
	isInDoubt := strings.Contains(row, "uncommitted") || part == "locks"
	return len(card.parts[part]) == 1 && isInDoubt && card.width < width
}

// cardFaults describes the keys of a card that cannot be told apart, and what it lacks in doubt.
// It also returns the number of keys that it has read.
func (run *keyRun) cardFaults(card cardText) (faults []string, numKeys int) {
	isForeign := func(r rune) bool { return r > unicode.MaxLatin1 && unicode.IsLetter(r) }
	for _, part := range []string{"phase", "versions", "locks", "WAL"} {
		isTooWide := func(key string) bool { return run.isTooNarrow(card, part, key) }
		for _, word := range run.wordsOf(card.parts[part]) {
			if notKey.MatchString(word) {
				continue
			}
			like := keysLike(word, run.shown)
			switch {
			case len(like) == 1:
				numKeys++
			case len(like) > 1 && !slices.ContainsFunc(like, isTooWide):
				faults = append(faults, fmt.Sprintf("in %s, %s could be %s or %s", part, word, like[0], like[1]))
			case like == nil && strings.ContainsFunc(word, isForeign) && keysLike(word, run.keys) == nil:
				faults = append(faults, fmt.Sprintf("in %s, %s is part of no key", part, word))
			}
		}
	}
	if strings.Contains(card.title, "DOUBT") {
		for part, want := range map[string]string{"versions": "uncommitted", "locks": "by T"} {
			if !strings.Contains(strings.Join(card.parts[part], " "), want) {
				faults = append(faults, fmt.Sprintf("its %s lack %q", part, want))
			}
		}
	}
	return faults, numKeys
}

// checkCards reads the cards of the current screen, and returns the number of keys on them.
func (run *keyRun) checkCards(s *harness) (numKeys int) {
	inScene := strings.FieldsFunc(fmt.Sprint(s.m.scene.Nodes), func(r rune) bool { return strings.ContainsRune(" {}[]=,", r) })
	run.shown = slices.DeleteFunc(slices.Clone(run.keys), func(key string) bool { return !slices.Contains(inScene, key) })
	screen := s.screen()
	for _, card := range readCardTexts(screen) {
		faults, n := run.cardFaults(card)
		if faults != nil {
			s.t.Errorf("at %dx%d, on %s\n%s\n%s", s.m.w, s.m.h, card.title, strings.Join(faults, "\n"), screen)
		}
		numKeys += n
	}
	return numKeys
}

func TestCardsTellGeneratedKeysApart(t *testing.T) {
	clusters := []struct{ numNodes, numReplicas int }{{6, 3}, {3, 1}, {6, 1}, {3, 3}}
	sizes := []tea.WindowSizeMsg{
		{Width: 80, Height: 24}, {Width: 120, Height: 24}, {Width: 120, Height: 40}, {Width: 100, Height: 30}, {Width: 200, Height: 50},
	}
	sizes = testsize.Pick(sizes[:3], sizes)
	for i, family := range keyFamilies {
		for round := range testsize.Pick(1, len(clusters)) {
			seed := uint64(100*i + round)
			cluster := clusters[(i+round)%len(clusters)]
			t.Run(fmt.Sprintf("%s/seed=%d", family.name, seed), func(t *testing.T) {
				run := newKeyRun(family, seed)
				s := newHarness(t, "", 80, 24).withoutScenes().enter(run.setup(cluster.numNodes, cluster.numReplicas)...)
				numKeys, numScreens := 0, 0
				for _, line := range run.steps() {
					s.enter(line)
					for _, size := range sizes {
						s.send(size)
						numKeys += run.checkCards(s)
						numScreens++
					}
				}
				if numKeys < numScreens {
					t.Errorf("only %d keys were read on %d screens:\n%s", numKeys, numScreens, s.screen())
				}
			})
		}
	}
}

func TestCompositeKeysKeepTheirNumbers(t *testing.T) {
	s := newHarness(t, "", 120, 24).withoutScenes().enter("CLUSTER NODES 6 REPLICAS 3",
		"CREATE TABLE stock (wh TEXT, sku TEXT, qty INT, PRIMARY KEY (wh, sku));",
		"INSERT INTO stock SELECT w, 'SKU-' || (10000+i), 50 FROM unnest(ARRAY['berlin','tokyo']) w, generate_series(1,30) i;")
	s.shows("…tokyo…-10001 @4", "…tokyo…-10007 @4", "…berlin…10001 @4").hides("SKU-… @4")
}

func TestCardInDoubtShowsItsIntentsAndLocks(t *testing.T) {
	for _, field := range []string{"balance", "savings-account:available-balance"} {
		s := newHarness(t, "", 80, 24).enter("MSET kim 1 sam 1; SPLIT m ON n2; SPLIT u ON n3", strings.ReplaceAll(
			"BEGIN; MSET lee:$ 1 max:$ 2 tom:$ 3 zoe:$ 4; KILL n1 AT decision.logged; COMMIT", "$", field))
		for _, node := range []string{"n2", "n3"} {
			s.partShows(node, "versions", "uncommitted")
			s.partShows(node, "locks", "by T2")
		}
	}
}

func TestWaitGraphTellsKeysOfTwoVariablePartsApart(t *testing.T) {
	const first, second, third = "口座:渋谷支店:普通預金:1234567:残高", "口座:新宿支店:普通預金:1234567:残高", "口座:渋谷支店:普通預金:1234568:残高"
	newHarness(t, "", 80, 24).withoutScenes().enter("SET mode pessimistic",
		"a: BEGIN; PUT "+first+" 1", "b: BEGIN; PUT "+second+" 1", "c: BEGIN; PUT "+third+" 1",
		"a: PUT "+second+" 2", "b: PUT "+third+" 2", "c: PUT "+first+" 2",
	).shows("X(…渋谷支店…1234567…)")
}
