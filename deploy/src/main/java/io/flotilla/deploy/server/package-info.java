/** The server process: the node on real seams, its ports, metrics and shutdown. */
package io.flotilla.deploy.server;
