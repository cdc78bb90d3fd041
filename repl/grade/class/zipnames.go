package class

import (
	"archive/zip"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"conclave/util/text/charset"
	"conclave/util/text/lazy"
)

// PowerShell 5 separates folders with backslashes. After a byte outside ASCII, however, a backslash
// may be the second half of a character in Shift JIS, GBK or Big5.
var separatingBackslash = lazy.Regexp(`[[:ascii:]]\\`)

// indexMembers gives each member a path of its own: the second a.kv becomes "a (2).kv". It converts
// each Name to UTF-8, and leaves NonUTF8 set only if it has guessed the encoding.
func indexMembers(members []*zip.File, encoding string) map[string]*zip.File {
	usesBackslashes := slices.ContainsFunc(members, func(m *zip.File) bool {
		return separatingBackslash().MatchString(m.Name)
	})
	names := make([]string, len(members))
	for i, m := range members {
		m.Name, m.NonUTF8 = decodeName(m, encoding)
		if m.NonUTF8 && !usesBackslashes {
			m.Name = strings.ReplaceAll(m.Name, `\`, "%5C")
		}
		m.Name = strings.ReplaceAll(m.Name, `\`, "/")
		names[i] = path.Clean("/" + m.Name)[1:] // cleaning a rooted path removes each ".."
	}
	sorted := slices.Sorted(slices.Values(names))
	hasChildren := func(name string) bool {
		i, _ := slices.BinarySearch(sorted, name+"/")
		return i < len(sorted) && strings.HasPrefix(sorted[i], name+"/")
	}
	a := map[string]*zip.File{}
	repeats := map[string]int{}
	for i, name := range names {
		isKnownFolder := members[i].Mode().IsDir() && (a[name] != nil || hasChildren(name))
		if name == "" || isKnownFolder {
			continue
		}
		unique := name
		for a[unique] != nil || hasChildren(unique) {
			repeats[name]++
			unique = fmt.Sprintf("%s (%d)%s", stem(name), repeats[name]+1, name[len(stem(name)):])
		}
		a[unique] = members[i]
	}
	return a
}

// decodeName returns the name of a member in UTF-8. Zip's default is code page 437, but programs
// write that of their system, and do not record which.
func decodeName(m *zip.File, encoding string) (name string, isGuess bool) {
	if name := unicodePath(m); name != "" {
		return name, false
	}
	if utf8.ValidString(m.Name) {
		return m.Name, false
	}
	if given, err := charset.Get(encoding); err == nil {
		name, _ = given.NewDecoder().String(m.Name)
		if !strings.ContainsRune(name, utf8.RuneError) { // which could make two names equal
			return name, false
		}
	}
	isUnlikely := func(r rune) bool { return r > unicode.MaxASCII && (r < 'À' || r > 'ž' || r == '÷') }
	for _, page := range []*charmap.Charmap{charmap.CodePage437, charmap.Windows1252, charmap.CodePage850} {
		if name, _ := page.NewDecoder().String(m.Name); !strings.ContainsFunc(name, isUnlikely) {
			return name, true
		}
	}
	name, _ = charmap.CodePage437.NewDecoder().String(m.Name)
	return name, true
}

// unicodePath returns the name in Info-ZIP's Unicode Path extra field, or "". The field starts with
// a version and the checksum of the header's name, and is stale if that differs.
func unicodePath(m *zip.File) string {
	const fieldID, version, headerSize = 0x7075, 1, 4
	order := binary.LittleEndian
	prefix := order.AppendUint32([]byte{version}, crc32.ChecksumIEEE([]byte(m.Name)))
	for extra := m.Extra; len(extra) >= headerSize; {
		end := min(headerSize+int(order.Uint16(extra[2:])), len(extra))
		name, isCurrent := strings.CutPrefix(string(extra[headerSize:end]), string(prefix))
		if order.Uint16(extra) == fieldID && isCurrent && utf8.ValidString(name) {
			return name
		}
		extra = extra[end:]
	}
	return ""
}
