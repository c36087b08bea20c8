package io.flotilla.client.cut;

/**
 * Who wants the pins of a cut. The jar for applications relocates the message that carries this, so
 * no public signature may name that.
 *
 * @param user the user for whom a node asks; empty for the caller itself
 * @param isBackup whether the pins are those of a backup
 */
public record PinRequest(String user, boolean isBackup) {}
