/**
 * Decodes the text files that users bring: imports, configurations and histories.
 *
 * <p>{@link io.flotilla.base.text.TextLines} splits a stream of UTF-8 into lines. {@link
 * io.flotilla.base.text.JsonMistake} explains a line that is not JSON. {@link
 * io.flotilla.base.text.Printable} makes foreign text safe to print, and {@link
 * io.flotilla.base.text.ControlEscapes} does so for JSON. {@code KeyText} shows keys, and {@code
 * TupleTagText} the tags of tuples. {@link io.flotilla.base.text.Reasons} words a failure, and
 * {@link io.flotilla.base.text.Plural} a count.
 */
package io.flotilla.base.text;
