/** Assertions that stay on in production, and checksums. */
package io.flotilla.base.check;
