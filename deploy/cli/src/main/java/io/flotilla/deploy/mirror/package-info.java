/** The commands that keep a standby and promote it. Their logic is in {@code copies/mirror}. */
package io.flotilla.deploy.mirror;
