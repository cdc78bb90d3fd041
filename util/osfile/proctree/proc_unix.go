//go:build unix

package proctree

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// The indexes of the fields of /proc/PID/stat that follow the command's name; see proc(5).
const (
	statGroup      = 2
	statUserTime   = 11
	statSystemTime = 12
)

// add adds a process and its descendants, and calls visit with the process group of each.
func (u *Usage) add(pid int, visit func(group int)) {
	folder := fmt.Sprintf("/proc/%d/", pid)
	stat, statm := readNumbers(folder+"stat"), readNumbers(folder+"statm")
	if len(stat) <= statSystemTime || len(statm) < 3 {
		return // the process has ended
	}
	resident, shared := statm[1], statm[2]
	memory := int64(resident-shared) * int64(os.Getpagesize())
	u.Memory, u.Largest = u.Memory+memory, max(u.Largest, memory)
	u.Ticks += int64(stat[statUserTime] + stat[statSystemTime])
	visit(stat[statGroup])
	lists, _ := filepath.Glob(folder + "task/*/children")
	for _, list := range lists {
		for _, child := range readNumbers(list) {
			u.add(child, visit)
		}
	}
}

// readNumbers returns the fields of a file after its last parenthesis, with 0 for a word.
func readNumbers(path string) (numbers []int) {
	text, _ := os.ReadFile(path)
	for field := range strings.FieldsSeq(string(text[bytes.LastIndexByte(text, ')')+1:])) {
		n, _ := strconv.Atoi(field)
		numbers = append(numbers, n)
	}
	return numbers
}
