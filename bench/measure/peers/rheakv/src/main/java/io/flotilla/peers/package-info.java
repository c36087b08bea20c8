/**
 * The code that needs the libraries of RheaKV. The measuring program loads {@code RheaCalls} by its
 * {@code IsolatedClient}, and starts {@code RheaServer} as a process.
 */
package io.flotilla.peers;
