/** The commands that keep a standby and change roles. Their logic is in {@code copies/mirror}. */
package io.flotilla.deploy.mirror;
