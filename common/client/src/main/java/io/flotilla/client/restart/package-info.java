/**
 * Replaces the core of a client after an error.
 *
 * <pre>
 * Supervisor   notices a stopped or blocked loop, ends its calls, and starts the next core
 * Life         one core with its transport
 * </pre>
 */
package io.flotilla.client.restart;
