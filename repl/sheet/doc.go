// Package sheet reads CSV files, as saved by spreadsheets or written by hand, for IMPORT.
//
// A CSV file does not declare its format, and a wrong guess would import wrong data. The package
// therefore infers only what the file makes certain. Anything ambiguous is an Error that names the
// option that resolves it. The result lists the skipped rows.
package sheet
