/**
 * Immutable named files in a directory or in an S3 bucket, for backups and the archive.
 *
 * <p>{@link io.flotilla.copies.storage.Storage} holds bytes as they are, and a {@link
 * io.flotilla.copies.storage.Place} adds compression and encryption. Only {@code Encryption} and
 * the classes named {@code S3*} use the libraries in {@code lib/storage}, which a server does not
 * load.
 */
package io.flotilla.copies.storage;
