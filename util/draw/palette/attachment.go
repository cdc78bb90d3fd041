package palette

// Attachment lets repl.Style, which embeds it, carry a Palette. It has no exported field or method, so it
// adds nothing to the API of that type.
type Attachment struct{ palette *Palette }

func (a *Attachment) attachment() *Attachment { return a }

// Carrier is a type that embeds an Attachment.
type Carrier interface{ attachment() *Attachment }

// Attach gives a style its palette. With nil, the style prints plain text.
func Attach(style Carrier, p *Palette) { style.attachment().palette = p }

// Of returns the attached palette, or nil.
func Of(a Attachment) *Palette { return a.palette }
