/**
 * Runs the server's classes apart from those of an application. Internal to the embedded node and
 * the test kit. {@code ServerClass} calls into the {@code ServerLoader}.
 */
package io.flotilla.embedded.loader;
