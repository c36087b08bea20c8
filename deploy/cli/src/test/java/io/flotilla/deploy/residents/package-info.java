/**
 * Tests every feature against every operation. A feature works, and an operator's command breaks
 * it, unless somebody has tried that pair.
 *
 * <p>A {@code Resident} is a small application that uses one feature. An {@code Event} is a script
 * of what an operator or the world does, while all {@code Residents} live on a {@code Site}. After
 * it, each resident checks its promise and reports its {@code Fate}, which must be the one that the
 * event's {@code Effect} declares. Then health must say what the residents saw.
 */
package io.flotilla.deploy.residents;
