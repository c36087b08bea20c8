/**
 * Cuts. A {@link io.flotilla.client.cut.Cut} names one instant of the whole cluster, and {@link
 * io.flotilla.client.FlotillaClient#cut} takes one. The other classes are not for applications.
 */
package io.flotilla.client.cut;
