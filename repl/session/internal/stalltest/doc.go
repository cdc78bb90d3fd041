// Package stalltest tests that every statement returns, even if a range holds elections for ever (rule
// U3 in protocol.md), and that its advice then repairs the cluster. It has only tests.
package stalltest
