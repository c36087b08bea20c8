/**
 * Mutual TLS 1.3 for every port.
 *
 * <pre>
 * Tls                            what a client or node passes to its connections and ports
 * ├ TlsFiles, Pem, Credentials   the three files, parsed and checked
 * ├ CertificateNames             node:ID and user:NAME
 * └ TlsContexts                  the engines' settings, updated when the files change
 * GrpcTls                        applies a Tls to gRPC's builders
 * ├ PortNegotiator               TLS or plaintext for each accepted connection
 * └ HandshakeFailure             one line for a failed connection
 * </pre>
 */
package io.flotilla.base.tls;
