package io.flotilla.base.tls;

import java.nio.file.Path;

/**
 * The file of a certificate or a secret cannot be used. The message is one line and contains no
 * secret.
 */
public final class TlsFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  TlsFileException(Path file, String problem) {
    this(file + " " + problem);
  }

  TlsFileException(String message) {
    super(message);
  }
}
