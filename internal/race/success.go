package race

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/internal/race/outcome"
	"conclave/internal/server/statement"
)

// A command that has left its work undone, and exits with 0, must say so in its output. This file tells such
// a report from the usual message with other values, such as "ok, balance 102" or "saved, name is bob".

// claimsSuccess reports whether a command's answer has the message of a successful serial run, and no number
// that reports a failure.
func (b *baselines) claimsSuccess(command int, own commandRun, successes []commandRun, hasError, missesLock bool) bool {
	values := own.resultWords(nil)
	for _, usual := range successes {
		maps.Copy(values, usual.resultWords(usual.changes.AddedWords()))
	}
	// After a missed lock, a worker may list fewer jobs, or None.
	maskValues := outcome.Mask(values.MaskValues)
	if missesLock {
		maskValues = values.MaskEach
	}
	return slices.ContainsFunc([]outcome.Mask{outcome.Unmasked, maskValues}, func(mask outcome.Mask) bool {
		answer := own.answer.Masked(mask)
		var alike []commandRun
		for _, usual := range successes {
			isAlike := b.comparer.SameExceptNumbers(command, own.answer, usual.answer, mask)
			usual.answer = usual.answer.Masked(mask)
			if !missesLock && answer.OmitsNumbersOf(usual.answer) {
				return true
			}
			if isAlike && !hasFailureStatus(answer, usual.answer, hasError, missesLock) {
				alike = append(alike, usual)
			}
		}
		isZeroData := own.hasCommittedSinceFault && slices.Contains(own.resultNumbers(), 0)
		return len(alike) > 0 && (isZeroData || !hasZeroRowCount(answer, alike))
	})
}

// differsOnlyInData reports whether a command's answer after a fault is that of a normal run with other values, as
// "paid, balance 100" is for "paid, balance 70".
func (b *baselines) differsOnlyInData(command int, r *run, normal []*run) bool {
	var successes []commandRun
	for _, sample := range normal {
		successes = append(successes, sample.of(command))
	}
	own := r.of(command)
	return b.claimsSuccess(command, own, successes, true, false) && !own.hasOtherTally(successes[0])
}

// hasOtherTally reports whether a number of the answer has become 0, or is no longer 0, and does not come from the
// database. The program has then counted something, as in "0 sent" or "errors: 1".
func (c commandRun) hasOtherTally(usual commandRun) bool {
	data := c.resultNumbers()
	got, want := c.answer.Numbers(), usual.answer.Numbers()
	for i := range min(len(got), len(want)) {
		if (valueOf(got[i]) == 0) != (valueOf(want[i]) == 0) && !slices.Contains(data, valueOf(got[i])) {
			return true
		}
	}
	return false
}

// resultNumbers returns the numbers that the command's queries have returned as data. A count can instead tell how
// much work was done, unless the command has committed a change since the fault. A toggle whose retry has undone it
// then prints "0 likes", and reports no failure.
func (c commandRun) resultNumbers() (numbers []float64) {
	for _, st := range c.statements {
		if st.Has("count (") && !c.hasCommittedSinceFault {
			continue
		}
		for _, number := range (&outcome.Answer{Stdout: fmt.Sprint(st.Rows)}).Numbers() {
			numbers = append(numbers, valueOf(number))
		}
	}
	return numbers
}

// valueOf returns the value of an element of Answer.Numbers.
func valueOf(number string) float64 {
	value, _ := strconv.ParseFloat(strings.ReplaceAll(number, ",", ""), 64) // too large a number is infinite
	return value
}

// omitsValuesOf reports whether an answer is that of a normal run, with values left out or printed as NULL.
func omitsValuesOf(answer *outcome.Answer, normal commandRun) bool {
	mask := normal.resultWords(normal.changes.AddedWords()).MaskWithoutNulls
	return answer.OmitsNumbersOf(normal.answer) || answer.Masked(mask).OmitsNumbersOf(normal.answer.Masked(mask))
}

// resultWords returns the words that the command's queries have returned as data. A constant of the query,
// as in CASE ... ELSE 'stale' END, is a message of the program, unless it is among the stored words.
func (c commandRun) resultWords(stored outcome.WordSet) outcome.WordSet {
	words := outcome.WordSet{}
	for _, st := range c.statements {
		if st.Has("sqlerrm", "message_text") { // a routine may return the text of an error
			continue
		}
		constants := outcome.WordsOf(st.Strings()...)
		for _, value := range slices.Concat(st.Rows...) {
			for word := range outcome.WordsOf(value.String()) {
				if !constants[word] || stored[word] {
					words[word] = true
				}
			}
		}
	}
	return words
}

// hasZeroRowCount reports whether an answer has 0 where each of the serial runs prints how many rows it has
// changed. A value such as a balance can equal that count in one run, but hardly in all.
func hasZeroRowCount(answer *outcome.Answer, serial []commandRun) bool {
	for i, number := range answer.Numbers() {
		printsValue := func(usual commandRun) bool {
			numbers := usual.answer.Numbers()
			return i >= len(numbers) || numbers[i] == "0" || !slices.Contains(usual.rowCounts(), numbers[i])
		}
		if number == "0" && !slices.ContainsFunc(serial, printsValue) {
			return true
		}
	}
	return false
}

var (
	httpSuccesses = []string{"200", "201", "202", "204", "302", "303"}
	httpRefusals  = []string{"403", "404", "409", "412", "422", "423", "429", "503"}
	// These are also likely amounts, so they count only after a database error.
	httpErrors = []string{"400", "500"}
)

// hasFailureStatus reports whether an answer has a number that is a status and not a value: an HTTP error where
// the usual answer has a success, as curl -w prints it, or a count of 0 after a missed lock.
func hasFailureStatus(answer, usual *outcome.Answer, hasError, missesLock bool) bool {
	got, want := answer.Numbers(), usual.Numbers()
	for i := range min(len(got), len(want)) {
		isHTTPFailure := slices.Contains(httpRefusals, got[i]) || (hasError && slices.Contains(httpErrors, got[i]))
		if isHTTPFailure && slices.Contains(httpSuccesses, want[i]) {
			return true
		}
		if missesLock && got[i] == "0" && want[i] != "0" {
			return true
		}
	}
	return false
}

// rowCounts returns how many rows each committed statement has changed, and the total.
func (c commandRun) rowCounts() (counts []string) {
	total := 0
	for _, st := range c.committed {
		total += st.Changed()
		counts = append(counts, strconv.Itoa(st.Changed()))
		if hasChangedRows(st) && st.Kind != statement.Write && st.Has("count", "row_count") {
			result := outcome.Answer{Stdout: fmt.Sprint(st.Rows)} // a query counts the rows of its own write
			counts = append(counts, result.Numbers()...)
		}
	}
	return append(counts, strconv.Itoa(total))
}
