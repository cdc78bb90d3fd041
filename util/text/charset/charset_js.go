package charset

import (
	"errors"
	"fmt"
	"syscall/js"

	"golang.org/x/text/encoding"
	"golang.org/x/text/transform"
)

// Get returns the encoding with the given label, or an error if there is none. Its decoder takes a
// whole text, as Bytes and String pass it. Its encoder fails, because a browser writes only UTF-8.
func Get(label string) (e encoding.Encoding, err error) {
	defer func() {
		if thrown := recover(); thrown != nil { // a RangeError
			err = fmt.Errorf("charset: %v", thrown)
		}
	}()
	return textDecoder{js.Global().Get("TextDecoder").New(label).Get("encoding").String()}, nil
}

type textDecoder struct{ name string }

func (d textDecoder) NewDecoder() *encoding.Decoder { return &encoding.Decoder{Transformer: d} }
func (textDecoder) NewEncoder() *encoding.Encoder   { return &encoding.Encoder{Transformer: noEncoder{}} }
func (textDecoder) Reset()                          {}

func (d textDecoder) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	if !atEOF {
		return 0, 0, transform.ErrShortSrc
	}
	array := js.Global().Get("Uint8Array").New(len(src))
	js.CopyBytesToJS(array, src)
	text := js.Global().Get("TextDecoder").New(d.name).Call("decode", array).String()
	if len(text) > len(dst) {
		return 0, 0, transform.ErrShortDst
	}
	return copy(dst, text), len(src), nil
}

type noEncoder struct{ transform.NopResetter }

func (noEncoder) Transform(_, _ []byte, _ bool) (nDst, nSrc int, err error) {
	return 0, 0, errors.ErrUnsupported
}
