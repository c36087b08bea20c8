/**
 * The commands for a lost majority. {@code StandbyAdvice} says what a standby has that they would
 * lose.
 */
package io.flotilla.deploy.ctl.recovery;
