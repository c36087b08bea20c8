/**
 * Turns one file of hosts into a folder for each host. {@code ClusterFile} reads the file into a
 * {@code ClusterSpec}, and {@code SecretsFile} the variables of its bucket. {@code ClusterFolder}
 * keeps the certificates and writes the folders, whose texts {@code HostFiles} makes from the files
 * in deploy/packaging. {@code Sizing} chooses heaps and shards, and {@code Renewal} renews the
 * certificates. {@code SetupCommand} runs these, and creates the cluster when its hosts are
 * installed.
 */
package io.flotilla.deploy.setup;
