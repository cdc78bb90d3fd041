package grade

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/result"
)

// The number of a transaction depends on all that a submission did before it, so a task names a
// transaction with a variable, as in txn=$a. The task passes if some choice of a different
// transaction for each variable makes all of its expectations hold. An expectation has only one
// variable, so it is enough to keep the candidates of each.

// maxVariables limits the variables of a task, and so the search for distinct transactions.
const maxVariables = 6

// variableOf returns the variable in one alternative of an expectation, and its other pairs.
func variableOf(alternative lang.Expectation) (name string, others lang.ExpectPairs) {
	pairs, _ := alternative.(lang.ExpectPairs)
	for _, p := range pairs {
		if name == "" && strings.EqualFold(p.Key, "txn") && strings.HasPrefix(p.Value, "$") {
			name = p.Value
		} else {
			others = append(others, p)
		}
	}
	return name, others
}

// variableIn returns the variable of a statement, or "" if it is not an expectation with one.
func variableIn(st lang.Statement) (name string) {
	if expect, is := st.Node.(lang.Expect); is {
		name, _ = variableOf(expect.Alternatives[0])
	}
	return name
}

// checkVariables returns an error if a task's variables cannot be resolved.
func (r *Rubric) checkVariables(t Task) error {
	names := map[string]bool{"": true}
	for _, st := range t.stmts {
		if r.kinds[st.Pos.Line] != "" {
			continue
		}
		expect, _ := st.Node.(lang.Expect)
		for _, alternative := range expect.Alternatives {
			name, others := variableOf(alternative)
			if second, _ := variableOf(others); name != variableIn(st) || second != "" {
				return r.errorAt(st.Pos.Line, "an expectation can have one variable, such as txn=$a, "+
					"and needs it in each alternative")
			}
			if names[name] = true; len(names)-1 > maxVariables {
				return r.errorAt(st.Pos.Line, "a task can have at most %d variables", maxVariables)
			}
		}
	}
	return nil
}

// candidates holds, for each variable of a task, the transactions that have met all of its
// expectations so far.
type candidates map[string][]string

// narrow applies an expectation with a variable to the result last. It returns why the expectation
// cannot hold, or "".
func (c candidates) narrow(st lang.Statement, last *result.Result) (failure string) {
	expect, name := st.Node.(lang.Expect), variableIn(st)
	found := map[string]bool{}
	for _, alternative := range expect.Alternatives {
		_, pairs := variableOf(alternative)
		addMatches(found, rowsOf(last), pairs)
	}
	want := fmt.Sprintf("expected %s, but %s has no such row",
		strings.TrimPrefix(lang.Canonical(expect), "EXPECT "), last.Statement)
	if last.Anomalies != nil && len(last.Anomalies) == 0 {
		return last.Statement + " found no anomaly."
	} else if len(found) == 0 {
		return want + "."
	}
	before, isBound := c[name]
	if !isBound {
		before = slices.Sorted(maps.Keys(found))
	}
	c[name] = slices.DeleteFunc(slices.Clone(before), func(txn string) bool { return !found[txn] })
	switch {
	case len(c[name]) == 0:
		return fmt.Sprintf("%s for %s.", want, strings.Join(before, " or "))
	case !c.areDistinct(slices.Sorted(maps.Keys(c)), nil):
		return want + " for another transaction."
	}
	return ""
}

// areDistinct reports whether each of the variables can stand for its own transaction, without
// using those in taken.
func (c candidates) areDistinct(names, taken []string) bool {
	if len(names) == 0 {
		return true
	}
	// The other variables can take only len(c)-1 candidates, so more need not be tried.
	list := c[names[0]]
	return slices.ContainsFunc(list[:min(len(list), len(c))], func(txn string) bool {
		return !slices.Contains(taken, txn) && c.areDistinct(names[1:], append(taken, txn))
	})
}

// rowsOf returns the table of a result. For CHECK it has a row for each transaction of each anomaly.
func rowsOf(r *result.Result) *result.Table {
	if r.Rows != nil {
		return r.Rows
	}
	t := result.NewTable("anomaly", "txn")
	for _, a := range r.Anomalies {
		for _, txn := range a.Txns {
			t.Add(a.Name, txn)
		}
	}
	return t
}

// addMatches adds to found the transaction of each row that matches pairs.
func addMatches(found map[string]bool, t *result.Table, pairs lang.ExpectPairs) {
	column := slices.IndexFunc(t.Columns, func(c result.Column) bool { return c.Name == "txn" })
	if column < 0 {
		return
	}
	for i, row := range t.Rows {
		one := result.Result{Rows: &result.Table{Columns: t.Columns, Rows: t.Rows[i : i+1]}}
		if row[column].State == result.Present && one.Fits(pairs) {
			found[row[column].S] = true
		}
	}
}
