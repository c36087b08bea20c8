/** The command {@code flotilla lock}, which runs another program while it holds a lock. */
package io.flotilla.deploy.lock;
