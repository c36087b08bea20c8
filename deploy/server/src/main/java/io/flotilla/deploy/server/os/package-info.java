/**
 * What a server takes from its machine: the clock, cores, threads, disk space, and files outside
 * the seams.
 */
package io.flotilla.deploy.server.os;
