/**
 * The code that needs the libraries of Apache Ignite. The measuring program loads {@code
 * IgniteCalls} by its {@code IsolatedClient}, and starts {@code IgniteNode} as a process.
 */
package io.flotilla.peers;
