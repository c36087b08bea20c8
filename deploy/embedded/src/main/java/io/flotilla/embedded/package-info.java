/**
 * A node inside an application. {@link io.flotilla.embedded.FlotillaNode} is the whole interface.
 *
 * <p>The server's jars are nested in this library's jar. The package {@code loader} loads them
 * apart from the application, and {@code FlotillaNode} calls {@code io.flotilla.deploy.hosted}
 * there.
 */
package io.flotilla.embedded;
