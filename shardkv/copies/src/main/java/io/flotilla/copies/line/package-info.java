/** A record as one line of JSON, which backups, the archive, exports and imports have in common. */
package io.flotilla.copies.line;
