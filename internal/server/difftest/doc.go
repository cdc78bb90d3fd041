// Package difftest compares conclave's server with PostgreSQL. It has only tests, which reach both
// through a socket, as clients do.
//
// PostgreSQL's answers are recorded in testdata, so the tests run without it. With
// CONCLAVE_TEST_POSTGRES=1 they start one, check the recordings against it (-update rewrites them),
// and compare further random cases (-statements N). To add cases, put statements in a .sql file in
// testdata, or a schedule of several sessions in a .schedules file.
//
// The recorded cases also run under each output setting, and at the prompt. testdata/settings and
// testdata/prompt have the answers that change there. testdata/differences has the cases in which the
// manual says that the answers differ.
package difftest
