/**
 * {@code flotilla shell}: runs the client commands over one connection.
 *
 * <pre>
 * ShellCommand       reads a script, or starts the prompt
 * ├ Prompt           edits lines in a terminal and keeps their history
 * │ └ Completions    offers commands, options and keys
 * └ Interpreter      runs one line
 *   ├ LineTokenizer  splits it
 *   └ LineOutput     ends its output with a line break
 * </pre>
 */
package io.flotilla.deploy.shell;
