/**
 * Mutual TLS 1.3 for every port.
 *
 * <pre>
 * Tls                            what a client or node passes to its connections and ports
 * ├ TlsFiles, Credentials        the three files and their content
 * ├ Pem, PrivateKeys             read the files
 * ├ ChainCheck                   names what is wrong with the own certificate
 * ├ CertificateNames             node:ID and user:NAME
 * ├ Authorization, SecretFile    a password or token, which is read again when it is refused
 * ├ Expiry                       when they must be renewed
 * └ TlsContexts                  the engines' settings, updated when the files change
 * GrpcTls, ServerTls             apply a Tls to outgoing and accepted connections
 * ├ OffloadedHandshake           runs each HandshakeStep off the loop
 * └ HandshakeFailure             one line for a failed connection
 * </pre>
 */
package io.flotilla.base.tls;
