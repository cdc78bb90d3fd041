package warning

import (
	"cmp"
	"slices"

	"conclave/util/text/kvtext"
)

// This file has the rules for an MSET whose words do not pair up as its user has meant.

const codeWrongPairs = "WRONG_PAIRS"

// ForPairs returns a warning on the arguments of an MSET, in which keys and values alternate.
func ForPairs(args []string) Warning {
	return cmp.Or(forKeysFirst(args), forRepeatedKey(args))
}

// forKeysFirst is for MSET a b 1 2.
func forKeysFirst(args []string) Warning {
	keys, values := args[:len(args)/2], args[len(args)/2:]
	if len(keys) < 2 || slices.ContainsFunc(keys, integer().MatchString) {
		return Warning{}
	}
	meant := "MSET"
	for i, value := range values {
		if !integer().MatchString(value) {
			return Warning{}
		}
		meant += " " + quote(keys[i]) + " " + value
	}
	w := newf(codeWrongPairs, "%s has the value %s, because each key is followed by its value",
		kvtext.Clip(args[0]), kvtext.Clip(args[1]))
	return w.WithFix(Instead(meant))
}

func forRepeatedKey(args []string) Warning {
	isSeen := map[string]bool{}
	for pair := range slices.Chunk(args, 2) {
		key := pair[0]
		if isSeen[key] {
			return newf(codeSimilarKey, "the key %s is given twice, and keeps only its last value", kvtext.Clip(key))
		}
		isSeen[key] = true
	}
	return Warning{}
}
