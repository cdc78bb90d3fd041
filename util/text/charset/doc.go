// Package charset finds a text encoding by its label in the WHATWG Encoding Standard, such as
// windows-1250 or shift_jis. In a browser it uses the browser's decoders, because the tables of the
// East Asian encodings would be a large part of the download.
package charset
