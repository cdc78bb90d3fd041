package fault

import (
	"encoding/json/jsontext"
	"hash/maphash"
	"strings"

	"conclave/sql/types"
)

// maxRowValues bounds the rows that are kept of one statement.
const maxRowValues = 1000

var hashSeed = maphash.MakeSeed()

// RowValues maps the hashed keys of the rows that a statement has written to their new values.
type RowValues map[uint64]rowValue

type rowValue struct {
	hash uint64
	// numObjects has the result of countListedObjects for each column in which that is not 0.
	numObjects map[string]int
}

// Add records a write. The value of a deleted row is "". columns has the row's values by name. It may be nil
// if the row has no JSON object.
func (r RowValues) Add(key, value string, columns map[string]types.Value) {
	if len(r) >= maxRowValues {
		return
	}
	row := rowValue{hash: maphash.String(hashSeed, value)}
	if columns != nil {
		row.numObjects = map[string]int{}
	}
	for name, v := range columns {
		if n := countListedObjects(v); n > 0 {
			row.numObjects[name] = n
		}
	}
	r[maphash.String(hashSeed, key)] = row
}

// countListedObjects returns the number of JSON objects that a value has in arrays, or in a text. The operator || raises
// that number each time that it appends an object. A repeated merge does not, even if it sets a new time.
func countListedObjects(v types.Value) (n int) {
	text := v.String()
	if v.Type != types.JSON && v.Type != types.JSONB {
		return strings.Count(text, "{")
	}
	decoder := jsontext.NewDecoder(strings.NewReader(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	openArrays := 0
	for token, err := decoder.ReadToken(); err == nil; token, err = decoder.ReadToken() {
		switch {
		case token.Kind() == jsontext.KindBeginArray:
			openArrays++
		case token.Kind() == jsontext.KindEndArray:
			openArrays--
		case token.Kind() == jsontext.KindBeginObject && openArrays > 0:
			n++
		}
	}
	return n
}

func (r RowValues) hasKeyOutside(other RowValues) bool {
	for key := range r {
		if _, isShared := other[key]; !isShared {
			return true
		}
	}
	return false
}

func (r RowValues) hasKeyIn(other RowValues) bool {
	for key := range r {
		if _, isShared := other[key]; isShared {
			return true
		}
	}
	return false
}
