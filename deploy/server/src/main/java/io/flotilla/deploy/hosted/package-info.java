/**
 * The server's side of an embedded node. {@code io.flotilla.embedded.FlotillaNode} calls {@code
 * HostedNode} from another class loader. {@code HostedSettings} reads what the application gives,
 * and {@code Formation} runs the steps of {@code init}. The test kit calls {@code EmbeddedCluster}
 * in the same way.
 */
package io.flotilla.deploy.hosted;
