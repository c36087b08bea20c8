/**
 * Decodes the text files that users bring: imports, configurations and histories.
 *
 * <p>{@link io.flotilla.base.text.TextLines} turns a stream into lines of UTF-8. {@code Signature}
 * recognizes encodings and binary formats by their first bytes, and {@code Utf8Stream} converts
 * other encodings. {@link io.flotilla.base.text.JsonMistake} explains a line that is not JSON.
 * {@link io.flotilla.base.text.Printable} makes foreign text safe to print, and {@link
 * io.flotilla.base.text.ControlEscapes} does so for JSON. {@code KeyText} shows keys, and {@code
 * TupleTagText} the tags of tuples. {@link io.flotilla.base.text.Reasons} words a failure, and
 * {@link io.flotilla.base.text.Plural} a count.
 */
package io.flotilla.base.text;
