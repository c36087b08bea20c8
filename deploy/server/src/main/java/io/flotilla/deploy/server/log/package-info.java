/**
 * The log files of a process. {@code Logs} sets up {@code node.log} and standard error, where
 * {@code SystemdJournal} gives each line its priority. A {@code LineLog} holds events, slow
 * operations or the audit.
 */
package io.flotilla.deploy.server.log;
