/**
 * The ports on which a node serves clients and operators.
 *
 * <p>{@code ClientPorts} holds the gRPC and Redis ports, with the logins, rights and memory that
 * they share. {@code AdminPort} serves the probes, the metrics and the page. {@code SecurityWatch}
 * records whom the ports have refused.
 */
package io.flotilla.deploy.server.port;
