/** Contract tests of the seams: an abstract class per seam and a subclass per implementation. */
package io.flotilla.sim.contract;
