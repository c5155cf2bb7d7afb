package input

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text decodes data by its byte order mark, as kubectl does, and ends each line with "\n". Bytes that are not valid UTF-8 stay as
// they are: CheckUTF8 finds them.
func Text(data []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // cannot fail: invalid UTF-16 becomes U+FFFD
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	return bytes.ReplaceAll(text, []byte("\n\ufeff"), []byte("\n")) // each of several joined files has a mark
}

// CheckUTF8 returns an Error with the first line that is not UTF-8 text, or nil. Wider encodings show by their zero bytes.
func CheckUTF8(text []byte) error {
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if !utf8.Valid(line) || bytes.IndexByte(line, 0) >= 0 {
			return Error{Line: number, Problem: "is not UTF-8: save the file as UTF-8"}
		}
	}
	return nil
}
